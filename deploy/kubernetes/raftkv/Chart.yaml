apiVersion: v2
name: raftkv
description: RaftKV, a key-value store for small data that must not be lost and must not be read stale
type: application
version: 2.0.0
appVersion: "2.0.0"
kubeVersion: ">=1.25.0-0"
keywords: [key-value, raft, configuration, coordination]
