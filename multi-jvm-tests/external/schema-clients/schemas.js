// The two clients of the schema registry for Node.js, with their serialisers for Avro, JSON Schema and Protobuf.
//
//   node schemas.js api REGISTRY              uses what Confluent's client has, and prints one line per thing that is right
//   node schemas.js write REGISTRY BROKERS CLIENT FORMAT        registers an order that refers to money, and writes three
//   node schemas.js read REGISTRY BROKERS CLIENT FORMAT WRITER...  reads what clients have written
//
// CLIENT is confluent or kafkajs, the packages are those of schema-clients/package.json.

const { isDeepStrictEqual } = require('node:util')
const { Kafka, logLevel } = require('kafkajs')
const confluent = require('@confluentinc/schemaregistry')
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry')
const { create, createFileRegistry, fromBinary } = require('@bufbuild/protobuf')
const { FileDescriptorProtoSchema } = require('@bufbuild/protobuf/wkt')

const ORDERS = [0, 1, 2].map(id => ({ id, price: { currency: 'EUR', cents: 790 + id } }))

const SCHEMAS = {
  avro: {
    type: 'AVRO',
    reference: 'shop.Money',
    subject: 'money',
    money: '{"type":"record","name":"Money","namespace":"shop","fields":[{"name":"currency","type":"string"},{"name":"cents","type":"int"}]}',
    order: '{"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"int"},{"name":"price","type":"shop.Money"}]}'
  },
  json: {
    type: 'JSON',
    reference: 'money.json',
    subject: 'money.json',
    money: '{"$id":"money.json","$schema":"http://json-schema.org/draft-07/schema#","title":"Money","type":"object","properties":{"currency":{"type":"string"},"cents":{"type":"integer"}}}',
    order: '{"$schema":"http://json-schema.org/draft-07/schema#","title":"Order","type":"object","properties":{"id":{"type":"integer"},"price":{"$ref":"money.json"}}}'
  },
  protobuf: {
    type: 'PROTOBUF',
    reference: 'money.proto',
    subject: 'money.proto',
    money: 'syntax = "proto3";\npackage shop;\n\nmessage Money {\n  string currency = 1;\n  int32 cents = 2;\n}\n',
    order: 'syntax = "proto3";\npackage shop;\n\nimport "money.proto";\n\nmessage Order {\n  int32 id = 1;\n  .shop.Money price = 2;\n}\n'
  }
}

function expect (what, expected, actual) {
  if (!isDeepStrictEqual(expected, actual)) {
    throw new Error(`${what}: ${JSON.stringify(actual)} instead of ${JSON.stringify(expected)}`)
  }
  console.log(what)
}

async function refused (what, status, call) {
  const result = await call().catch(e => e)
  // Codes of the registry begin with the status.
  expect(what, [status, String(status)], [result.status, String(result.errorCode).slice(0, 3)])
}

const ride = (...fields) => ({
  schemaType: 'AVRO',
  schema: JSON.stringify({ type: 'record', name: 'Ride', fields: fields.map(name => ({ name, type: 'int', default: 0 })) })
})

async function api (url) {
  const fresh = () => new confluent.SchemaRegistryClient({ baseURLs: [url], maxRetries: 0 })
  const client = fresh()
  const subject = 'js rides'
  const first = await client.register(subject, ride('km'))
  expect('registered again', first, await fresh().register(subject, ride('km'), true))
  const full = await client.registerFullResponse(subject, ride('km', 'city'))
  expect('by id', ride('km').schema, (await fresh().getBySubjectAndId(subject, first)).schema)
  expect('by GUID', ride('km', 'city').schema, (await fresh().getByGuid(full.guid)).schema)
  expect('id of a schema', first, await fresh().getId(subject, ride('km')))
  expect('version of a schema', 2, await fresh().getVersion(subject, ride('km', 'city')))
  expect('latest', 2, (await client.getLatestSchemaMetadata(subject)).version)
  expect('version', first, (await client.getSchemaMetadata(subject, 1)).id)
  expect('versions', [1, 2], await client.getAllVersions(subject))
  expect('subjects', true, (await client.getAllSubjects()).includes(subject))
  await refused('not registered', 404, () => fresh().getId(subject, ride('other')))
  await refused('no such subject', 404, () => client.getLatestSchemaMetadata('js none'))

  const tagged = { ...ride('km', 'day'), metadata: { properties: { owner: 'ada' } } }
  const withMetadata = await client.register(subject, tagged)
  expect('by metadata', withMetadata, (await client.getLatestWithMetadata(subject, { owner: 'ada' })).id)

  const other = { schemaType: 'AVRO', schema: '"string"' }
  expect('compatible', true, await client.testSubjectCompatibility(subject, ride('km', 'time')))
  expect('not compatible', false, await client.testCompatibility(subject, 1, other))
  await refused('incompatible', 409, () => client.register(subject, other))
  await refused('no level', 404, () => client.getCompatibility(subject))
  expect('level', 'FULL', await client.updateCompatibility(subject, 'FULL'))
  expect('level read', 'FULL', await client.getCompatibility(subject))
  expect('config', 'NONE', (await client.updateConfig(subject, { compatibility: 'NONE', normalize: true })).compatibility)
  expect('config read', true, (await client.getConfig(subject)).normalize)
  expect('level of all', 'BACKWARD', await client.getDefaultCompatibility())
  expect('associations', [], await client.getAssociationsByResourceName('rides', '-', 'topic', ['value'], '', 0, -1))
  expect('deleted version', 1, await client.deleteSubjectVersion(subject, 1))
  expect('deleted subject', [2, 3], await client.deleteSubject(subject))
  expect('gone for good', [1, 2, 3], await client.deleteSubject(subject, true))
}

/** A client with its version of one format: it encodes an order for a topic, and decodes a record. */
const CLIENTS = {
  async confluent (url, format) {
    const client = new confluent.SchemaRegistryClient({ baseURLs: [url] })
    const { type, reference, subject, money, order } = SCHEMAS[format]
    const names = { avro: 'Avro', json: 'Json', protobuf: 'Protobuf' }
    const decoder = new confluent[names[format] + 'Deserializer'](client, confluent.SerdeType.VALUE, {})
    let encoder
    let message = value => value
    return {
      async encode (topic, value) {
        if (!encoder) {
          await client.register(subject, { schemaType: type, schema: money })
          const { version } = await client.getLatestSchemaMetadata(subject)
          const references = [{ name: reference, subject, version }]
          await client.register(topic + '-value', { schemaType: type, schema: order, references })
          const options = { autoRegisterSchemas: false, useLatestVersion: true }
          if (format === 'protobuf') {
            // The registry compiles the text, as protoc does for an application.
            const compiled = async of => {
              // Another client, because this one keeps the text.
              const found = await new confluent.SchemaRegistryClient({ baseURLs: [url] }).getLatestSchemaMetadata(of, 'serialized')
              return fromBinary(FileDescriptorProtoSchema, Buffer.from(found.schema, 'base64'))
            }
            const file = await compiled(topic + '-value')
            const imported = Object.assign(await compiled(subject), { name: reference })
            options.registry = createFileRegistry(Object.assign(file, { name: 'order.proto' }), name => name === reference ? imported : undefined)
            message = one => create(options.registry.getMessage('shop.Order'), one)
          }
          encoder = new confluent[names[format] + 'Serializer'](client, confluent.SerdeType.VALUE, options)
        }
        return encoder.serialize(topic, message(value))
      },
      async decode (topic, value, headers) {
        const decoded = await decoder.deserialize(topic, value, headers)
        return format === 'protobuf' ? { id: decoded.id, price: { currency: decoded.price.currency, cents: decoded.price.cents } } : decoded
      }
    }
  },

  async kafkajs (url, format) {
    const registry = new SchemaRegistry({ host: url })
    const { type, reference, subject, money, order } = SCHEMAS[format]
    let id
    return {
      async encode (topic, value) {
        if (!id) {
          await registry.register({ type, schema: money }, { subject })
          const version = (await registry.api.Subject.latestVersion({ subject })).data().version
          const references = [{ name: reference, subject, version }]
          id = (await registry.register({ type, schema: order, references }, { subject: topic + '-value' })).id
        }
        return registry.encode(id, value)
      },
      decode: (topic, value) => registry.decode(value)
    }
  }
}

const kafka = brokers => new Kafka({ clientId: 'schemas', brokers: [brokers], logLevel: logLevel.ERROR })

async function write (url, brokers, name, format) {
  const client = await CLIENTS[name](url, format)
  const topic = `${format}-${name}`
  const messages = []
  for (const order of ORDERS) {
    messages.push({ value: await client.encode(topic, order) })
  }
  const producer = kafka(brokers).producer()
  await producer.connect()
  const [written] = await producer.send({ topic, messages })
  await producer.disconnect()
  expect(`written to ${topic}`, 0, written.errorCode)
}

async function read (url, brokers, name, format, ...writers) {
  for (const writer of writers) {
    await readTopic(await CLIENTS[name](url, format), brokers, name, `${format}-${writer}`)
  }
}

async function readTopic (client, brokers, name, topic) {
  const consumer = kafka(brokers).consumer({ groupId: `${name}-reads-${topic}` })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  const found = []
  await new Promise((resolve, reject) => {
    consumer.run({
      eachMessage: async ({ message }) => {
        try {
          found.push(JSON.parse(JSON.stringify(await client.decode(topic, message.value, message.headers))))
          if (found.length === ORDERS.length) resolve()
        } catch (e) {
          reject(e)
        }
      }
    }).catch(reject)
  })
  await consumer.disconnect()
  expect(`read ${topic}`, ORDERS, found)
}

const [, , command, ...rest] = process.argv
const commands = { api, write, read }
commands[command](...rest).then(() => process.exit(0), e => {
  console.error(e)
  process.exit(1)
})
