// The plugin of Proxmox VE, with the types that the program uses.
package main

import (
	"github.com/bpg/terraform-provider-proxmox/fwprovider"
	"github.com/bpg/terraform-provider-proxmox/proxmoxtf/provider"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/tfbridge"

	"hybrid.cluster/tools/providers/plugin"
)

// The pin of catalog/plugins.ts, which the engine asks for. A test compares them.
const version = "8.6.0"

func main() {
	plugin.Serve(tfbridge.ProviderInfo{
		Name:           "proxmoxve",
		ResourcePrefix: "proxmox",
		Version:        version,
		Resources: map[string]*tfbridge.ResourceInfo{
			"proxmox_acl":                      {Tok: "proxmoxve:index/acl:Acl"},
			"proxmox_download_file":            {Tok: "proxmoxve:download/file:File"},
			"proxmox_hardware_mapping_pci":     {Tok: "proxmoxve:hardware/mapping/pci:Pci"},
			"proxmox_haresource":               {Tok: "proxmoxve:index/haresource:Haresource"},
			"proxmox_harule":                   {Tok: "proxmoxve:index/harule:Harule"},
			"proxmox_user_token":               {Tok: "proxmoxve:user/token:Token"},
			"proxmox_virtual_environment_role": {Tok: "proxmoxve:index/roleLegacy:RoleLegacy"},
			"proxmox_virtual_environment_user": {Tok: "proxmoxve:index/userLegacy:UserLegacy"},
			"proxmox_virtual_environment_vm":   {Tok: "proxmoxve:index/vmLegacy:VmLegacy"},
		},
		DataSources: map[string]*tfbridge.DataSourceInfo{
			"proxmox_hardware_pci":            {Tok: "proxmoxve:hardware/getPci:getPci"},
			"proxmox_virtual_environment_vms": {Tok: "proxmoxve:index/getVmsLegacy:getVmsLegacy"},
		},
	}, provider.ProxmoxVirtualEnvironment(), fwprovider.New(version)())
}
