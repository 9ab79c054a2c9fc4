// Package plugin serves a Terraform provider as a Pulumi plugin, without generated files.
package plugin

import (
	"context"
	"encoding/json"
	"log"

	framework "github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"
	pfbridge "github.com/pulumi/pulumi-terraform-bridge/v3/pkg/pf/tfbridge"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/tfbridge"
	sdkshim "github.com/pulumi/pulumi-terraform-bridge/v3/pkg/tfshim/sdk-v2"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/x/muxer"
	"github.com/pulumi/pulumi-terraform-bridge/v3/unstable/metadata"
)

type dispatcher interface {
	ResolveDispatch(*tfbridge.ProviderInfo) (muxer.DispatchTable, error)
}

// Serve runs the plugin. Each provider has two halves, one for each of Terraform's libraries.
func Serve(info tfbridge.ProviderInfo, sdkHalf *schema.Provider, frameworkHalf framework.Provider) {
	ctx := context.Background()
	info.P = pfbridge.MuxShimWithPF(ctx, sdkshim.NewProvider(sdkHalf), frameworkHalf)
	info.MetadataInfo = tfbridge.NewProviderMetadata(nil)
	info.SetAutonaming(255, "-")

	table, err := info.P.(dispatcher).ResolveDispatch(&info)
	check(err)
	check(metadata.Set(info.GetMetadata(), "mux", table))

	// The bridge rejects each setting that the package's schema lacks.
	variables := map[string]any{}
	for key := range sdkHalf.Schema {
		name := tfbridge.TerraformToPulumiNameV2(key, info.P.Schema(), nil)
		variables[name] = map[string]string{"$ref": "pulumi.json#/Any"}
	}
	packageSchema, err := json.Marshal(map[string]any{
		"name":   info.Name,
		"config": map[string]any{"variables": variables},
	})
	check(err)
	pfbridge.MainWithMuxer(ctx, info.Name, info, packageSchema)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
