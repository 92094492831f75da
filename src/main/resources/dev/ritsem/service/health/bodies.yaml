# The bodies of the health probes. BodySchemas explains the format.
responseType: application/json

operations:
  GET /health/live:
    responses: {200: ProbeResult, 503: ProbeResult}
  GET /health/ready:
    responses: {200: ProbeResult, 503: ProbeResult}

schemas:
  ProbeResult:
    description: The result of a liveness or readiness probe.
    type: object
    required: [status, reasons]
    properties:
      status:
        description: >-
          `live` or `ready` if the probe succeeds, and `restart it` or `not ready` if it fails.
        type: string
      reasons:
        description: Why the probe failed. Empty if it succeeded.
        type: array
        items: {type: string}
