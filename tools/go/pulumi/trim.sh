# Sourced by goBuild.sh. Removes `pulumi api`, the REST client for Pulumi Cloud: its OpenAPI parser takes a fifth of
# the build time.

copy_package github.com/pulumi/pulumi/pkg/v3 cmd/pulumi/cloud
# Other commands use these two files.
find "$package" -name '*.go' ! -name envelope.go ! -name resolve.go -delete
cat >"$package/api.go" <<'GO'
package cloud

import (
	"errors"

	"github.com/spf13/cobra"
)

// envelope.go refers to this type.
type ParamSpec struct{}

func NewAPICmd() *cobra.Command {
	return &cobra.Command{
		Use:                "api",
		Short:              "Not included in this build",
		DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return errors.New("pulumi api: not included in this build from source. " +
				"Fix: use an official release, https://www.pulumi.com/docs/install/")
		},
	}
}
GO
