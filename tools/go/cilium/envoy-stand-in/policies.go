package main

import (
	"log"
	"net/http"
	"net/netip"
	"regexp"
	"slices"

	cilium "github.com/cilium/proxy/go/cilium/api"
	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	route "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	matcher "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
)

const worldIdentity = 2

func identityOf(address netip.Addr) uint32 {
	identity, bits := uint32(worldIdentity), -1
	for _, hosts := range all[*cilium.NetworkPolicyHosts]() {
		for _, text := range hosts.HostAddresses {
			if network := netip.MustParsePrefix(text); network.Contains(address) && network.Bits() > bits {
				identity, bits = uint32(hosts.Policy), network.Bits()
			}
		}
	}
	return identity
}

// policyOf is nil for an address that is no endpoint of this node.
func policyOf(address netip.Addr) *cilium.NetworkPolicy {
	return find(func(one *cilium.NetworkPolicy) bool { return slices.Contains(one.EndpointIps, address.String()) })
}

func matchesWhole(expression, text string) bool {
	return regexp.MustCompile("^(?:" + expression + ")$").MatchString(text)
}

func matchesHeaders(headers []*route.HeaderMatcher, request *http.Request) bool {
	pseudo := map[string]string{":authority": request.Host, ":path": request.RequestURI, ":method": request.Method}
	for _, header := range headers {
		value := pseudo[header.Name] + request.Header.Get(header.Name)
		var matches bool
		switch wanted := header.GetStringMatch().GetMatchPattern().(type) {
		case *matcher.StringMatcher_Exact:
			matches = value == wanted.Exact
		case *matcher.StringMatcher_SafeRegex:
			matches = matchesWhole(wanted.SafeRegex.Regex, value)
		default:
			log.Fatal("unknown matcher: ", header)
		}
		if matches == header.InvertMatch {
			return false
		}
	}
	return true
}

// allows is true if a rule allows the request, and none denies it.
func allows(policies []*cilium.PortNetworkPolicy, peer netip.Addr, port uint16, request *http.Request) (isAllowed bool) {
	identity := identityOf(peer)
	for _, policy := range policies {
		hasPort := policy.Port == 0 || policy.Port <= uint32(port) && uint32(port) <= max(policy.Port, policy.EndPort)
		if policy.Protocol != core.SocketAddress_TCP || !hasPort {
			continue
		}
		isAllowed = isAllowed || policy.Rules == nil
		for _, rule := range policy.Rules {
			if rule.RemotePolicies != nil && !slices.Contains(rule.RemotePolicies, identity) {
				continue
			}
			if rule.GetDeny() {
				return false
			}
			requests := rule.GetHttpRules().GetHttpRules()
			isAllowed = isAllowed || requests == nil || slices.ContainsFunc(requests, func(one *cilium.HttpNetworkPolicyRule) bool {
				return matchesHeaders(one.Headers, request)
			})
		}
	}
	return isAllowed
}
