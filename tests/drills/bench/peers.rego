# Five rules on placement and storage cost, for the output of `pulumi preview --json`.
package main

resources := [step.newState | some step in input.steps]

of_kind(kinds) := [resource |
	some resource in resources
	regex.replace(resource.type, `^.*:`, "") in kinds
]

workloads := [resource.inputs | some resource in of_kind({"Deployment", "StatefulSet"})]

claims := [resource.inputs | some resource in of_kind({"PersistentVolumeClaim"})]

site_label := "hybrid.cluster/site"

site_of_class := {"hcloud-volumes": "vps", "proxmox": "home"}

sites(pod) := {site | site := pod.nodeSelector[site_label]} | {site |
	some term in pod.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms
	some expression in term.matchExpressions
	expression.key == site_label
	some site in expression.values
}

rented_gib := [to_number(trim_suffix(claim.spec.resources.requests.storage, "Gi")) |
	some claim in claims
	site_of_class[claim.spec.storageClassName] == "vps"
]

deny contains sprintf("storage costs %v EUR, expected at most 2", [euros]) if {
	euros := sum(rented_gib) * 0.0572
	euros > 2
}

deny contains "more than 3 volumes are at Hetzner" if count(rented_gib) > 3

deny contains sprintf("%s uses a GPU on a VPS", [workload.metadata.name]) if {
	some workload in workloads
	workload.spec.template.spec.containers[_].resources.limits["nvidia.com/gpu"]
	"vps" in sites(workload.spec.template.spec)
}

deny contains sprintf("%s is not at the site of its volume", [workload.metadata.name]) if {
	some workload in workloads
	some volume in workload.spec.template.spec.volumes
	some claim in claims
	claim.metadata.name == volume.persistentVolumeClaim.claimName
	claim.metadata.namespace == workload.metadata.namespace
	some site in sites(workload.spec.template.spec)
	site != site_of_class[claim.spec.storageClassName]
}

deny contains "the VPS have no majority of the control planes" if {
	planes := [node.inputs | some node in of_kind({"TalosNode"}); node.inputs.role == "controlplane"]
	count([plane | some plane in planes; plane.site == "vps"]) * 2 <= count(planes)
}
