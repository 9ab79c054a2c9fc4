# Sourced by goBuild.sh. Lets the bridge compile with the newer libraries of go.mod. Both places are used only
# to generate a schema.

bridge=github.com/pulumi/pulumi-terraform-bridge/v3

copy_package $bridge pkg/pf/tfbridge
rm "$package/provider_mux.go"

# The provider of a schema is now a pointer.
copy_package $bridge pkg/x/muxer
sed -i -e 's/\.Provider = schema\./.Provider = \&schema./' \
  -e 's/&\(m\.dstSchema\.Provider\), /\1, */' "$package/mapping.go"
