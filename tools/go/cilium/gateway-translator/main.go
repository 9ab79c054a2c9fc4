// gateway-translator <file of a CRD>… runs Cilium's reconciler of Gateways without a cluster.
// It reads a request from each line, and prints a line for each. Build it with tools/scripts/goBuild.sh.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"

	gatewayapi "github.com/cilium/cilium/operator/pkg/gateway-api"
	"github.com/cilium/cilium/operator/pkg/model/translation"
	gatewaytranslation "github.com/cilium/cilium/operator/pkg/model/translation/gateway-api"
	ciliumv2 "github.com/cilium/cilium/pkg/k8s/apis/cilium.io/v2"
	"google.golang.org/protobuf/encoding/protojson"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
)

type request struct {
	Config  config
	Objects []object
}

type response struct {
	Resources []json.RawMessage     `json:"resources,omitempty"`
	Routes    []gatewayv1.HTTPRoute `json:"routes,omitempty"`
	// Why Cilium gives Envoy nothing.
	Refusal string `json:"refusal,omitempty"`
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func translate(config translation.Config, cluster cluster) (result response) {
	defer func() {
		if reason := recover(); reason != nil {
			result = response{Refusal: fmt.Sprint("the operator panics: ", reason)}
		}
	}()
	ctx := context.Background()
	translator := gatewaytranslation.NewTranslator(translation.NewCECTranslator(config), config)
	reconciler := must(gatewayapi.NewReconciler(cluster, translator, slog.New(slog.DiscardHandler), config.HostNetworkConfig.Enabled))
	var gateways gatewayv1.GatewayList
	check(cluster.client.List(ctx, &gateways))
	for _, gateway := range gateways.Items {
		if _, err := reconciler.Reconcile(ctx, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(&gateway)}); err != nil {
			return response{Refusal: "the operator fails: " + err.Error()}
		}
	}
	var routes gatewayv1.HTTPRouteList
	check(cluster.client.List(ctx, &routes))
	var configs ciliumv2.CiliumEnvoyConfigList
	check(cluster.client.List(ctx, &configs))
	if len(configs.Items) != 1 {
		return response{Refusal: fmt.Sprintf("the operator wrote %d CiliumEnvoyConfigs", len(configs.Items))}
	}
	result.Routes = routes.Items
	for _, resource := range configs.Items[0].Spec.Resources {
		// As the agent's parser: it skips an empty resource, and drops all if one is invalid.
		if resource.GetTypeUrl() == "" {
			continue
		}
		if err := must(resource.UnmarshalNew()).(interface{ Validate() error }).Validate(); err != nil {
			return response{Routes: routes.Items, Refusal: "the agent rejects it: " + err.Error()}
		}
		result.Resources = append(result.Resources, must(protojson.Marshal(resource.Any)))
	}
	return result
}

func main() {
	schemas := readSchemas(os.Args[1:])
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var next request
		err := input.Decode(&next)
		if err == io.EOF {
			return
		}
		check(err)
		check(output.Encode(translate(next.Config.translation(), newCluster(schemas, next.Objects))))
	}
}
