#!/bin/sh
# Installed as pulumi-resource-pulumi-nodejs. The engine starts it in the program's directory to run dynamic
# providers. Unlike the script of Pulumi's releases, it prefers the project's Node and finds the packages of custom/.
set -eu
PATH=$PWD/node_modules/.bin:$PATH
export NODE_PATH="$PWD/custom/node_modules${NODE_PATH:+:$NODE_PATH}"
script=$(node --print 'require.resolve("@pulumi/pulumi/cmd/dynamic-provider")')
exec node "$script" "$@"
