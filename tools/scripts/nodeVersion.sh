#!/usr/bin/env sh
# Fails unless the Node on PATH can run hybrid. base/versions.ts has the same range.
version=$(node --version 2>/dev/null) || version=none
case $version in
none | v?.* | v1?.* | v2[0-5].*)
  echo "node: expected version 26 or newer, got $version." \
    "Fix: install the newest Node.js 26. On Linux, 'npm rebuild node --ignore-scripts=false' also gets it for this project" >&2
  exit 1
  ;;
esac
