apiVersion: v2
name: floe
description: A Floe cluster, a distributed log that Kafka clients can use
type: application
version: 0.5.0
appVersion: 0.5.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
