package main

import (
	"log"
	"strconv"

	"github.com/cilium/cilium/operator/pkg/model/translation"
)

// The data of the ConfigMap cilium-config.
type config map[string]string

func (c config) text(key string) string {
	value, found := c[key]
	if !found {
		log.Fatalf("cilium-config: %s is missing. Fix: compare config.go with Cilium's operator/pkg/gateway-api/cell.go", key)
	}
	return value
}

func (c config) flag(key string) bool  { return must(strconv.ParseBool(c.text(key))) }
func (c config) number(key string) int { return must(strconv.Atoi(c.text(key))) }

// As initGatewayAPIController in Cilium's operator/pkg/gateway-api/cell.go.
func (c config) translation() translation.Config {
	return translation.Config{
		SecretsNamespace: c.text("gateway-api-secrets-namespace"),
		ServiceConfig:    translation.ServiceConfig{ExternalTrafficPolicy: c.text("gateway-api-service-externaltrafficpolicy")},
		HostNetworkConfig: translation.HostNetworkConfig{
			Enabled:           c.flag("gateway-api-hostnetwork-enabled"),
			NodeLabelSelector: translation.ParseNodeLabelSelector(c.text("gateway-api-hostnetwork-nodelabelselector")),
		},
		IPConfig: translation.IPConfig{IPv4Enabled: c.flag("enable-ipv4"), IPv6Enabled: c.flag("enable-ipv6")},
		ListenerConfig: translation.ListenerConfig{
			UseProxyProtocol:         c.flag("enable-gateway-api-proxy-protocol"),
			UseAlpn:                  c.flag("enable-gateway-api-alpn"),
			StreamIdleTimeoutSeconds: c.number("proxy-stream-idle-timeout-seconds"),
		},
		ClusterConfig: translation.ClusterConfig{
			IdleTimeoutSeconds: c.number("proxy-idle-timeout-seconds"),
			UseAppProtocol:     c.flag("enable-gateway-api-app-protocol"),
		},
		RouteConfig: translation.RouteConfig{HostNameSuffixMatch: true},
		OriginalIPDetectionConfig: translation.OriginalIPDetectionConfig{
			XFFNumTrustedHops: uint32(c.number("gateway-api-xff-num-trusted-hops")),
			UseRemoteAddress:  c.flag("gateway-api-use-remote-address"),
		},
	}
}
