apiVersion: v2
name: shoal
description: Node of a decentralized mining pool
type: application
version: 0.9.0
appVersion: "0.9.0"
