# Sourced by goBuild.sh. docs/development/drills.md#the-drills-on-real-talos lists these changes.

copy_package github.com/siderolabs/talos internal
machined=$package/app/machined

# Code that the node never runs: the dashboard, and the platforms with large libraries.
sed -i -e '/app\/dashboard"/d' -e '/dashboard.Main()/d' "$machined/main.go"
platforms='(akamai|aws|gcp|scaleway|vmware|vultr)'
sed -i -E -e "/platform\/$platforms\"/d" -e "/case \"$platforms\":/,+1d" "$machined/pkg/runtime/v1alpha1/platform/platform.go"

# Without cosign, an image that needs a signature is rejected.
rm "$machined/pkg/controllers/security/tuf_trusted_root.go"
sed -i '/TUFTrustedRootController/d' "$machined/pkg/runtime/v1alpha2/v1alpha2_controller.go"
verify=$package/pkg/containers/image/verify
sed -i -E -e '/"(crypto|time)"$|errdefs"$|sigstore\//d' \
  -e '/resolve the image reference to a digest/,$c return nil, status.Error(codes.Unimplemented, "built without cosign") }' "$verify/verify.go"
kept=$(grep -E '^package |^type TagFetcher |^import \($|"context"$|pkg/name"$|go-digest"$' "$verify/internal/cosign/cosign.go")
echo "${kept/type /); type }" >"$verify/internal/cosign/cosign.go"

# An emulated processor exceeds Talos's timeouts with udev's events for all devices, and when it opens an encrypted volume.
sed -i -E 's/"--action=add"/&, "--subsystem-match=block", "--subsystem-match=net"/' "$machined/pkg/system/services/udevd.go"
sed -i 's/var opts \[\]luks.Option/opts := []luks.Option{luks.WithPBKDFMemory(1024), luks.WithPBKDFForceIterations(4)}/' \
  "$package/pkg/encryption/encryption.go"
sed -i -E 's/^(const (keyHandler|encryption)Timeout = ).*/\110 * time.Minute/' \
  "$package/pkg/encryption/encryption.go" "$machined/pkg/controllers/block/internal/volumes/encrypt.go"

# KubeSpan in a container. Its identity needs a physical link, and a veth is none.
# wireguard-go, whose link is of the kind "tun", stands in for the kernel's WireGuard.
network=$machined/pkg/controllers/network
sed -i 's/if !link.TypedSpec().Physical()/& \&\& link.Metadata().ID() != "eth0"/' "$network/hardware_addr.go"
sed -i -E 's/if (existing.Type != uint16.*) \{$/if existing.Attributes.Info.Kind != "tun" \&\& (\1) {/' "$network/link_spec.go"

# The version of go-debug that Talos pins has its routes only for Go up to 1.26.
debug=github.com/siderolabs/go-debug
go -C "$module" mod download "$debug"
cp -R "$(go -C "$module" list -m -f '{{.Dir}}' "$debug")" go-debug
chmod -R u+w go-debug
sed -i 's/ && !go1.27$//' go-debug/debug_on_124.go
go mod edit -replace "$debug=./go-debug"
