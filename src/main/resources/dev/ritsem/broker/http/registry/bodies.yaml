# The bodies of the Schema Registry API. BodySchemas explains the format.
responseType: application/vnd.schemaregistry.v1+json

operations:
  GET /:
    responses: {200: EmptyObject}
  GET /associations/resources/{namespace}/{topic}:
    responses: {200: Associations}
  POST /compatibility/subjects/{subject}/versions:
    request: SchemaRequest
    responses: {200: CompatibilityResult}
  POST /compatibility/subjects/{subject}/versions/{version}:
    request: SchemaRequest
    responses: {200: CompatibilityResult}
  GET /config:
    responses: {200: RegistryConfig}
  PUT /config:
    request: RegistryConfig
    responses: {200: RegistryConfig}
  DELETE /config:
    responses: {200: RegistryConfig}
  GET /config/{subject}:
    responses: {200: RegistryConfig}
  PUT /config/{subject}:
    request: RegistryConfig
    responses: {200: RegistryConfig}
  DELETE /config/{subject}:
    responses: {200: RegistryConfig}
  GET /mode:
    responses: {200: RegistryMode}
  PUT /mode:
    request: RegistryMode
    responses: {200: RegistryMode}
  DELETE /mode:
    responses: {200: RegistryMode}
  GET /mode/{subject}:
    responses: {200: RegistryMode}
  PUT /mode/{subject}:
    request: RegistryMode
    responses: {200: RegistryMode}
  DELETE /mode/{subject}:
    responses: {200: RegistryMode}
  GET /contexts:
    responses: {200: ContextNames}
  DELETE /contexts/{context}:
    responses: {204: {}}
  GET /schemas:
    responses: {200: SchemaVersionList}
  GET /schemas/guids/{guid}:
    responses: {200: Schema}
  GET /schemas/guids/{guid}/ids:
    responses: {200: ContextIdList}
  GET /schemas/ids/{id}:
    responses: {200: Schema}
  GET /schemas/ids/{id}/schema:
    responses: {200: SchemaText}
  GET /schemas/ids/{id}/subjects:
    responses: {200: SubjectNames}
  GET /schemas/ids/{id}/versions:
    responses: {200: SubjectVersionList}
  GET /schemas/types:
    responses: {200: SchemaTypes}
  GET /subjects:
    responses: {200: SubjectNames}
  POST /subjects/{subject}:
    request: SchemaRequest
    responses: {200: SchemaVersion}
  DELETE /subjects/{subject}:
    responses: {200: VersionNumbers}
  GET /subjects/{subject}/metadata:
    responses: {200: SchemaVersion}
  GET /subjects/{subject}/versions:
    responses: {200: VersionNumbers}
  POST /subjects/{subject}/versions:
    request: SchemaRequest
    responses: {200: RegisteredSchema}
  GET /subjects/{subject}/versions/{version}:
    responses: {200: SchemaVersion}
  DELETE /subjects/{subject}/versions/{version}:
    responses: {200: VersionNumber}
  GET /subjects/{subject}/versions/{version}/referencedby:
    responses: {200: SchemaIds}
  GET /subjects/{subject}/versions/{version}/schema:
    responses: {200: SchemaText}
  GET /v1/metadata/id:
    responses: {200: ServerId}
  GET /v1/metadata/version:
    responses: {200: ServerVersion}

schemas:
  EmptyObject:
    description: Always empty.
    type: object

  Associations:
    description: Always empty, because Ritsem does not support associations.
    type: array
    items: {type: object}

  SchemaRequest:
    description: A schema to register, look up or check. Unknown fields are ignored.
    type: object
    properties:
      schema:
        description: >-
          The schema text. If you send `metadata` or `ruleSet`, you can omit it to reuse the latest version's.
        type: string
      schemaType:
        description: The schema type. Defaults to `AVRO`.
        type: string
        enum: [AVRO, PROTOBUF, JSON]
      references:
        description: The schemas that this schema references.
        type: array
        items: {$ref: '#/components/schemas/SchemaReference'}
      metadata:
        description: The schema's properties and tags. A new version inherits the previous version's by default.
        type: [object, 'null']
      ruleSet:
        description: >-
          Rules for client serializers, which the registry stores but does not run. Inherited like `metadata`.
        type: [object, 'null']
      id:
        description: The schema ID to preserve in `IMPORT` mode.
        type: integer
      version:
        description: The version number to preserve in `IMPORT` mode.
        type: integer

  SchemaReference:
    description: A reference to another registered schema.
    type: object
    required: [name, subject]
    properties:
      name:
        description: >-
          The name used in the referring schema: an Avro type name, a Protobuf import or a JSON Schema `$ref`.
        type: string
      subject:
        description: The subject of the referenced schema.
        type: string
      version:
        description: The referenced version. In a request, -1 or no value selects the latest version.
        type: integer

  RegisteredSchema:
    description: The identifiers of a registered schema.
    type: object
    required: [id, version, guid]
    properties:
      id:
        description: The schema ID, which is unique within its context.
        type: integer
      version:
        description: The version number within the subject.
        type: integer
      guid:
        description: The schema's GUID, which is derived from its content.
        type: string

  Schema:
    description: A schema that was looked up by ID or GUID.
    type: object
    required: [guid, schema]
    properties:
      guid:
        description: The schema's GUID, which is derived from its content.
        type: string
      schema:
        description: The schema text.
        type: string
      schemaType:
        description: The schema type. Omitted for Avro.
        type: string
        enum: [PROTOBUF, JSON]
      references:
        description: The schemas that this schema references, if any.
        type: array
        items: {$ref: '#/components/schemas/SchemaReference'}
      metadata:
        description: The schema's properties and tags, if any.
        type: object
      ruleSet:
        description: The rules for client serializers, if any.
        type: object
      subject:
        description: The subject named in the `subject` parameter, if it contains the schema.
        type: string
      version:
        description: The schema's version in that subject.
        type: integer
      maxId:
        description: The highest schema ID in the context. Present only with `fetchMaxId=true`.
        type: integer

  SchemaVersionList:
    description: Up to 1,000 schema versions.
    type: array
    items: {$ref: '#/components/schemas/SchemaVersion'}

  SchemaVersion:
    description: A version of a subject, with its schema.
    type: object
    required: [subject, version, id, guid, schema]
    properties:
      subject:
        description: The subject name.
        type: string
      version:
        description: The version number.
        type: integer
      id:
        description: The schema ID.
        type: integer
      guid:
        description: The schema's GUID, which is derived from its content.
        type: string
      schema:
        description: The schema text.
        type: string
      schemaType:
        description: The schema type. Omitted for Avro.
        type: string
        enum: [PROTOBUF, JSON]
      references:
        description: The schemas that this schema references, if any.
        type: array
        items: {$ref: '#/components/schemas/SchemaReference'}
      metadata:
        description: The schema's properties and tags, if any.
        type: object
      ruleSet:
        description: The rules for client serializers, if any.
        type: object
      deleted:
        description: True if the version is soft-deleted, and otherwise absent.
        type: boolean

  SchemaText:
    description: The schema itself, without a wrapper. For Protobuf, this is plain text instead of JSON.

  CompatibilityResult:
    description: The result of a compatibility check.
    type: object
    required: [is_compatible]
    properties:
      is_compatible:
        description: Whether the schema is compatible.
        type: boolean
      messages:
        description: The incompatibilities. Present only with `verbose=true`.
        type: array
        items: {type: string}

  RegistryConfig:
    description: >-
      The global config or a subject's config. `PUT` changes only the fields that you send, removes those that are
      null, and echoes the request. Unknown fields are stored but have no effect.
    type: object
    properties:
      compatibilityLevel:
        description: >-
          `NONE`, `BACKWARD`, `BACKWARD_TRANSITIVE`, `FORWARD`, `FORWARD_TRANSITIVE`, `FULL` or `FULL_TRANSITIVE`. The
          global default is `BACKWARD`. `GET` and `DELETE` always return this field.
        type: [string, 'null']
      compatibility:
        description: An alias for `compatibilityLevel`, for `PUT` only.
        type: [string, 'null']
      compatibilityPolicy:
        description: >-
          `STRICT` (the default), or `LENIENT` to allow adding and removing optional properties in any JSON Schema
          object.
        type: [string, 'null']
      compatibilityGroup:
        description: The name of a metadata property. Only versions with the same value for it are compared.
        type: [string, 'null']
      normalize:
        description: Whether to normalize schemas even if the request does not ask for it.
        type: [boolean, 'null']
      defaultMetadata:
        description: Metadata for new versions, which a schema's own metadata overrides.
        type: [object, 'null']
      overrideMetadata:
        description: Metadata for new versions, which overrides a schema's own metadata.
        type: [object, 'null']
      defaultRuleSet:
        description: Rules for new versions, which a schema's own rules override.
        type: [object, 'null']
      overrideRuleSet:
        description: Rules for new versions, which override a schema's own rules.
        type: [object, 'null']

  RegistryMode:
    description: The global mode or a subject's mode.
    type: object
    required: [mode]
    properties:
      mode:
        description: >-
          The mode. `IMPORT` lets clients choose IDs and versions. A global `READONLY_OVERRIDE` overrides the modes of
          all subjects.
        type: string
        enum: [READWRITE, READONLY, READONLY_OVERRIDE, IMPORT]

  ContextNames:
    description: Context names. The default context is `.`.
    type: array
    items: {type: string}

  ContextIdList:
    description: A schema's ID in each context that contains it.
    type: array
    items: {$ref: '#/components/schemas/ContextId'}

  ContextId:
    description: A schema ID and its context.
    type: object
    required: [context, id]
    properties:
      context:
        description: The context name.
        type: string
      id:
        description: The schema ID.
        type: integer

  SubjectNames:
    description: Subject names.
    type: array
    items: {type: string}

  SubjectVersionList:
    description: The subject versions that use a schema.
    type: array
    items: {$ref: '#/components/schemas/SubjectVersion'}

  SubjectVersion:
    description: A version of a subject.
    type: object
    required: [subject, version]
    properties:
      subject:
        description: The subject name.
        type: string
      version:
        description: The version number.
        type: integer

  SchemaTypes:
    description: >-
      The supported schema types: `AVRO`, `PROTOBUF` and `JSON`.
    type: array
    items: {type: string}

  SchemaIds:
    description: Schema IDs, in ascending order.
    type: array
    items: {type: integer}

  VersionNumbers:
    description: Version numbers of a subject.
    type: array
    items: {type: integer}

  VersionNumber:
    description: A version number of a subject.
    type: integer

  ServerId:
    description: The identity of the registry.
    type: object
    required: [id, scope]
    properties:
      id:
        description: Always empty.
        type: string
      scope:
        description: The cluster that the registry belongs to.
        $ref: '#/components/schemas/ServerScope'

  ServerScope:
    description: The cluster that a registry belongs to.
    type: object
    required: [path, clusters]
    properties:
      path:
        description: Always empty.
        type: array
        items: {type: string}
      clusters:
        description: Maps `kafka-cluster` to the cluster ID, and `schema-registry-cluster` to `schema-registry`.
        type: object
        additionalProperties: {type: string}

  ServerVersion:
    description: The version of the registry.
    type: object
    required: [version, commitId]
    properties:
      version:
        description: The Ritsem version.
        type: string
      commitId:
        description: Always empty.
        type: string
