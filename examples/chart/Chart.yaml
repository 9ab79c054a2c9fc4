apiVersion: v2
name: notes
description: A web application for an entry without pods (docs/features/gitops.md)
version: 1.0.0
