apiVersion: v2
name: ritsem
description: A cluster of Ritsem, a replicated commit log that speaks Kafka's protocol
type: application
version: 1.0.0
appVersion: 1.0.0
