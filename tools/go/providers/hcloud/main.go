// The plugin of Hetzner Cloud, with the types that the program uses.
package main

import (
	"github.com/hetznercloud/terraform-provider-hcloud/hcloud"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/tfbridge"

	"hybrid.cluster/tools/providers/plugin"
)

// The pin of catalog/plugins.ts, which the engine asks for. A test compares them.
const version = "1.41.0"

func main() {
	plugin.Serve(tfbridge.ProviderInfo{
		Name:    "hcloud",
		Version: version,
		Resources: map[string]*tfbridge.ResourceInfo{
			"hcloud_firewall":        {Tok: "hcloud:index/firewall:Firewall"},
			"hcloud_placement_group": {Tok: "hcloud:index/placementGroup:PlacementGroup"},
			"hcloud_server":          {Tok: "hcloud:index/server:Server"},
			"hcloud_primary_ip": {
				Tok: "hcloud:index/primaryIp:PrimaryIp",
				// The provider has a number, and Pulumi needs a string.
				Fields: map[string]*tfbridge.SchemaInfo{"id": {Type: "string"}},
			},
		},
		DataSources: map[string]*tfbridge.DataSourceInfo{
			"hcloud_image":   {Tok: "hcloud:index/getImage:getImage"},
			"hcloud_servers": {Tok: "hcloud:index/getServers:getServers"},
		},
	}, hcloud.Provider(), hcloud.NewPluginProvider())
}
