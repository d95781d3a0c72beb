apiVersion: v2
name: holdfast
description: A cluster of Holdfast, the hotel inventory and booking engine
type: application
version: 0.3.0
appVersion: "0.3.0"
# From 1.28 on, a StatefulSet can count its pods from 1 and labels each with its number.
kubeVersion: ">=1.28.0-0"
