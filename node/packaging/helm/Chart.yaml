apiVersion: v2
name: shoal
description: Node of a decentralized mining pool
type: application
version: 0.10.0
appVersion: "0.10.0"
