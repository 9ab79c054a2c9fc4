# Sourced in the root directory of a node, with `module` as this directory and `target` as that of the assembled node.

programs=${TALOS_PROGRAMS:-$target}
hack=${TALOS_PROGRAMS:-$(go -C "$module" list -m -f '{{.Dir}}' github.com/siderolabs/talos)}/hack

# The files of the stage `rootfs-base-amd64` in Talos's Dockerfile.
mkdir -p dev proc sys run tmp var mnt system .extra boot/EFI opt/{cni/bin,containerd/{bin,lib}} \
  etc/{containerd,cri/conf.d/hosts,cni/net.d,iscsi,kubernetes/manifests,lvm,nvme,selinux/targeted/contexts/files,ssl/certs} \
  usr/{etc,lib/firmware,libexec/kubernetes,local/lib/kubelet/credentialproviders,share/spdx}
touch etc/{extensions.yaml,hosts,machine-id,os-release,resolv.conf,iscsi/initiatorname.iscsi,nvme/{hostid,hostnqn}} \
  etc/cri/conf.d/{cri.toml,01-registries.part,20-customization.part,base-spec.json} \
  etc/{selinux/targeted/contexts/files/file_contexts,ssl/certs/ca-certificates.crt}
cp "$hack/nfsmount.conf" etc
cp "$hack/lvm.conf" etc/lvm
cp "$programs/machined" usr/bin/init
