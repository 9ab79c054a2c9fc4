// A stand-in for Cilium's Envoy, which no package has. It takes listeners, routes, certificates and policies from the
// agent, and marks its connections as Envoy does, so that the agent's BPF programs decide as for the real one.
// It only has to find the backend: the drill `gateway` tests routes in a real Envoy.
package main

import (
	"context"
	"log"
	"sync"
	"time"

	cilium "github.com/cilium/proxy/go/cilium/api"
	cluster "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpoint "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listener "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	route "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tls "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"
)

// The current resources by type.
var resources sync.Map

func typeOf[T proto.Message]() string {
	var none T
	return "type.googleapis.com/" + string(proto.MessageName(none))
}

func all[T proto.Message]() []T {
	found, _ := resources.Load(typeOf[T]())
	list, _ := found.([]T)
	return list
}

// find returns nil without a match. The getters of a nil message return empty values.
func find[T proto.Message](matches func(T) bool) (none T) {
	for _, one := range all[T]() {
		if matches(one) {
			return one
		}
	}
	return none
}

// subscribe stores and acknowledges all resources of a type.
func subscribe[T proto.Message](agent *grpc.ClientConn, method string) {
	for ; ; time.Sleep(time.Second) {
		stream, err := agent.NewStream(context.Background(), &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
		if err != nil {
			agent.ResetConnectBackoff()
			continue
		}
		request := discovery.DiscoveryRequest{Node: &core.Node{Id: "host~127.0.0.1~no-id~localdomain"}, TypeUrl: typeOf[T]()}
		var response discovery.DiscoveryResponse
		for stream.SendMsg(&request) == nil && stream.RecvMsg(&response) == nil {
			var list []T
			for _, resource := range response.Resources {
				one, err := resource.UnmarshalNew()
				if err != nil {
					log.Fatal(err)
				}
				list = append(list, one.(T))
			}
			resources.Store(request.TypeUrl, list)
			if listeners, ok := any(list).([]*listener.Listener); ok {
				bind(listeners)
			}
			request.VersionInfo, request.ResponseNonce = response.VersionInfo, response.Nonce
		}
	}
}

func main() {
	agent, err := grpc.NewClient("unix:///run/cilium/envoy/sockets/xds.sock", grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	go subscribe[*route.RouteConfiguration](agent, "/envoy.service.route.v3.RouteDiscoveryService/StreamRoutes")
	go subscribe[*cluster.Cluster](agent, "/envoy.service.cluster.v3.ClusterDiscoveryService/StreamClusters")
	go subscribe[*endpoint.ClusterLoadAssignment](agent, "/envoy.service.endpoint.v3.EndpointDiscoveryService/StreamEndpoints")
	go subscribe[*tls.Secret](agent, "/envoy.service.secret.v3.SecretDiscoveryService/StreamSecrets")
	go subscribe[*cilium.NetworkPolicy](agent, "/cilium.NetworkPolicyDiscoveryService/StreamNetworkPolicies")
	go subscribe[*cilium.NetworkPolicyHosts](agent, "/cilium.NetworkPolicyHostsDiscoveryService/StreamNetworkPolicyHosts")
	subscribe[*listener.Listener](agent, "/envoy.service.listener.v3.ListenerDiscoveryService/StreamListeners")
}
