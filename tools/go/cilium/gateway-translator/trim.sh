# Sourced by ../trim.sh. Exports the reconciler, and leaves out the wiring of the operator and the agent: half of the build.

copy_package github.com/cilium/cilium operator/pkg/gateway-api
cat >"$package/cell.go" <<'GO'
package gateway_api

import (
	"log/slog"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/cilium/cilium/operator/pkg/model/translation"
)

const defaultControllerName = "io.cilium/gateway-controller"

func NewReconciler(mgr ctrl.Manager, translator translation.Translator, logger *slog.Logger, hostNetwork bool) (*gatewayReconciler, error) {
	r := newGatewayReconciler(mgr, translator, logger, defaultControllerName, hostNetwork, metav1.LabelSelector{})
	return r, r.inputLoader.SetupIndexes(mgr)
}
GO

package=github.com/cilium/cilium/pkg/envoy
kept=$(
  sed -nE 's/^[[:space:]]([A-Za-z]+URL = ".*)/const \1/p' "$package/resources.go"
  sed -n '/^func GetInternalListenerCIDRs/,/^}/p' "$package/model.go"
)
rm "$package"/*.go
cat >"$package/kept.go" <<GO
package envoy

import envoy_config_core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
import "google.golang.org/protobuf/types/known/wrapperspb"

$kept
GO
