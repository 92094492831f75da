# The bodies that all HTTP APIs share. BodySchemas explains the format.
schemas:
  Error:
    description: The reason why a request failed.
    type: object
    required: [error_code, message]
    properties:
      error_code:
        description: The HTTP status, or a more specific code from Confluent's APIs, such as 40401.
        type: integer
      message:
        description: A description of the error.
        type: string
      error:
        description: A copy of `message`.
        type: string
