package main

import (
	"cmp"
	"math/rand"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	cilium "github.com/cilium/proxy/go/cilium/api"
	cluster "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpoint "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	route "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
)

func status(code int) *http.Response {
	return &http.Response{StatusCode: code, ProtoMajor: 1, ProtoMinor: 1}
}

func forward(request *http.Request, source net.IP, backend netip.AddrPort, mark, identity uint32) *http.Response {
	mark |= identity<<16 | identity>>16&0xFF
	dialer := net.Dialer{Control: marked(mark), LocalAddr: &net.TCPAddr{IP: source}, Timeout: 5 * time.Second}
	request.URL.Scheme, request.URL.Host = "http", backend.String()
	response, err := (&http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return status(http.StatusServiceUnavailable)
	}
	return response
}

// filter applies the HTTP rules of a pod to a request for it.
func filter(request *http.Request, client netip.Addr, pod netip.AddrPort) *http.Response {
	if !allows(policyOf(pod.Addr()).GetIngressPerPortPolicies(), client, pod.Port(), request) {
		return status(http.StatusForbidden)
	}
	return forward(request, nil, pod, ingressMark, identityOf(client))
}

func matchesPath(match *route.RouteMatch, path string) bool {
	switch wanted := match.PathSpecifier.(type) {
	case *route.RouteMatch_Prefix:
		return strings.HasPrefix(path, wanted.Prefix)
	case *route.RouteMatch_PathSeparatedPrefix:
		return strings.HasPrefix(path+"/", wanted.PathSeparatedPrefix+"/")
	case *route.RouteMatch_Path:
		return path == wanted.Path
	}
	panic("unknown matcher: " + match.String())
}

// routeOf searches only the most specific virtual host, as Envoy does.
func routeOf(request *http.Request, table string) *route.Route {
	hosts := find(func(one *route.RouteConfiguration) bool { return one.Name == table }).GetVirtualHosts()
	name, _, _ := strings.Cut(request.Host, ":")
	for _, pattern := range patternsOf(name) {
		for _, host := range hosts {
			if !slices.Contains(host.Domains, pattern) {
				continue
			}
			for _, one := range host.Routes {
				if matchesPath(one.Match, request.URL.Path) && matchesHeaders(one.Match.Headers, request) {
					return one
				}
			}
			return nil
		}
	}
	return nil
}

func backendsOf(name string) (backends []netip.AddrPort) {
	found := find(func(one *cluster.Cluster) bool { return one.Name == name })
	name = cmp.Or(found.GetEdsClusterConfig().GetServiceName(), found.GetName())
	for _, group := range find(func(one *endpoint.ClusterLoadAssignment) bool { return one.ClusterName == name }).GetEndpoints() {
		for _, one := range group.LbEndpoints {
			backends = append(backends, netip.MustParseAddrPort(addressOf(one.GetEndpoint().Address)))
		}
	}
	return backends
}

// balance serves a request for the Gateway. The egress policy of a client on this node also applies to the backend.
func balance(request *http.Request, client netip.Addr, server netip.AddrPort, metadata *cilium.BpfMetadata, table string) *http.Response {
	found := routeOf(request, table)
	switch {
	case found == nil:
		return status(http.StatusNotFound)
	case found.GetRedirect() != nil:
		return status(http.StatusMovedPermanently)
	}
	backends := backendsOf(found.GetRoute().GetCluster())
	if backends == nil {
		return status(http.StatusServiceUnavailable)
	}
	backend := backends[rand.Intn(len(backends))]
	reaches := func(policy *cilium.NetworkPolicy) bool {
		return allows(policy.GetEgressPerPortPolicies(), backend.Addr(), backend.Port(), request)
	}
	source := netip.MustParseAddr(metadata.Ipv4SourceAddress)
	local, gateway := policyOf(client), policyOf(source)
	passes := allows(gateway.GetIngressPerPortPolicies(), client, server.Port(), request) && reaches(gateway)
	if local != nil && !reaches(local) || metadata.EnforcePolicyOnL7Lb && !passes {
		return status(http.StatusForbidden)
	}
	return forward(request, source.AsSlice(), backend, egressMark, identityOf(source))
}
