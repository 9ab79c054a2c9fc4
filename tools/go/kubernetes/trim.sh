# Sourced by goBuild.sh. Removes code that the programs import but never run.

# These test helpers import the fake clients of all API groups.
copy_package k8s.io/apiserver pkg/admission/plugin/policy/generic
rm "$package/policy_test_context.go"
copy_package k8s.io/kubernetes pkg/scheduler/backend/queue
rm "$package/testing.go"

# The pod garbage collector imports much of the kubelet for one function. Keep only that function and its constant.
copy_package k8s.io/kubernetes pkg/kubelet/eviction
kept=$(sed -n -e 's/^[[:space:]]*\(Reason = .*\)/const \1/p' -e '/^func PodIsEvicted(/,/^}/p' "$package/helpers.go")
rm "$package"/*.go
printf '%s\n' 'package eviction' 'import v1 "k8s.io/api/core/v1"' "$kept" >"$package/helpers.go"
