# Sourced by goBuild.sh. The agent registers every extension type of Envoy, for CiliumEnvoyConfigs of its users. Keep those
# that the operator's Gateway uses.

copy_package github.com/cilium/cilium pkg/envoy/resource
sed -i.orig -E -e '/upstream_codec|upstreams\/http|grpc_web|grpc_stats|tls_inspector|http\/(router|cors)\//b' \
  -e '/go-control-plane\/envoy\//d' "$package/envoy.go"

if [[ $target == */gateway-translator ]]; then source gateway-translator/trim.sh; fi
