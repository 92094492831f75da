# Three nodes with TLS and authentication on one machine:
#   ritsem secure init node1 node2 node3
#   docker compose -f conf/docker/compose-secure.yaml up
# Containers connect to node1:9092. So do programs on this machine, with "127.0.0.1 node1 node2 node3" in /etc/hosts:
#   ritsem topics --bootstrap-server node1:9092 --command-config secure/admin.properties --list
x-node: &node
  image: ritsem
  # This user must be able to read the keys and write to the data volume.
  user: "${RITSEM_UID:-1000}"
  stop_grace_period: 2m
  environment: &settings
    KAFKA_CONTROLLER_QUORUM_VOTERS: 1@node1:9093,2@node2:9093,3@node3:9093
    KAFKA_DEFAULT_REPLICATION_FACTOR: 3
    KAFKA_MIN_INSYNC_REPLICAS: 2

# If /etc/kafka/secrets contains keys, PLAINTEXT listeners use SASL_SSL instead.
services:
  node1:
    <<: *node
    ports: ["9092:9092"]
    volumes: ["node1:/var/lib/kafka/data", "../../secure/nodes/node1:/etc/kafka/secrets:ro"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://node1:9092
      KAFKA_RITSEM_CLUSTER_ADDRESS: node1:9093
  node2:
    <<: *node
    ports: ["9094:9094"]
    volumes: ["node2:/var/lib/kafka/data", "../../secure/nodes/node2:/etc/kafka/secrets:ro"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9094
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://node2:9094
      KAFKA_RITSEM_CLUSTER_ADDRESS: node2:9093
  node3:
    <<: *node
    ports: ["9096:9096"]
    volumes: ["node3:/var/lib/kafka/data", "../../secure/nodes/node3:/etc/kafka/secrets:ro"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9096
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://node3:9096
      KAFKA_RITSEM_CLUSTER_ADDRESS: node3:9093

volumes:
  node1:
  node2:
  node3:
