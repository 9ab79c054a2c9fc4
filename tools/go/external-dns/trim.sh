# Sourced by goBuild.sh. Keeps two providers and one registry: the others import the SDKs of some twenty vendors.

copy_package sigs.k8s.io/external-dns provider/factory
sed -i.orig -e '/rfc2136/b' -e '/pdns/b' -e '/external-dns\/provider\/[a-z0-9]*"$/d' -e '/externaldns\.Provider[A-Za-z0-9]*:/d' "$package/provider.go"
copy_package sigs.k8s.io/external-dns registry/factory
sed -i.orig -e '/txt/b' -e '/external-dns\/registry\/[a-z]*"$/d' -e '/externaldns\.Registry[A-Za-z]*:/d' "$package/registry.go"
