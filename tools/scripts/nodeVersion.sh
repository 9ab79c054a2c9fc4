#!/usr/bin/env sh
# Fails unless the Node on PATH can run hybrid. The downloads need its support of proxies. config/base/versions.ts has the same range.
version=$(node --version 2>/dev/null) || version=none
case $version in
none | v?.* | v1?.* | v2[013].* | v22.?.* | v22.1?.* | v22.20.* | v24.[0-4].*)
  echo "node: expected version 22.21, 24.5 or newer, got $version." \
    "Fix: install the newest Node.js 24. On Linux, 'npm rebuild node --ignore-scripts=false' also gets it for this project" >&2
  exit 1
  ;;
esac
