# shellcheck shell=sh
# Continues mounts.sh.

containerd >>/var/log/containerd.log 2>&1 &
until [ -S /run/containerd/containerd.sock ]; do sleep 0.1; done
kubelet --config=/etc/kubernetes/kubelet.json --kubeconfig=/etc/kubernetes/kubelet.kubeconfig \
  --hostname-override="$name" --node-ip="$address" >>/var/log/kubelet.log 2>&1 &
kube-proxy --config=/etc/kubernetes/kube-proxy.json >>/var/log/kube-proxy.log 2>&1 &
echo started
# It reaps the processes whose parents have ended.
exec catatonit -P
