apiVersion: v2
name: torc
description: A peer-to-peer key-value store that replaces Redis with Sentinel
type: application
version: 0.4.0
appVersion: 0.4.0
# The gateway is a native sidecar.
kubeVersion: ">=1.29.0-0"
keywords: [redis, sentinel, key-value]
