#!/usr/bin/env bash
# keycloak.sh <absolute directory>
#
# Installs Keycloak from Maven Central for the drill. Java and Maven are those of the machine, or else of conda-forge.
set -eu
directory=$1
version=26.7.3
rm -rf "$directory"
mkdir -p "$directory"

for home in "${JAVA_HOME:-}" /usr/lib/jvm/* ""; do
  grep -qsE '^JAVA_VERSION="2[1-5]' "$home/release" && break
done
if [[ -z $home ]] || ! command -v mvn >/dev/null; then
  if ! command -v micromamba >/dev/null; then
    echo "Keycloak needs Java 21 to 25, and Maven. Fix: install them and set JAVA_HOME, or install micromamba" >&2
    exit 1
  fi
  tools/scripts/condaForge.sh "$directory/conda" "$directory/conda" openjdk=25 maven
  home=$directory/conda/lib/jvm PATH=$directory/conda/bin:$PATH
fi
export JAVA_HOME=$home JAVA_OPTS_APPEND='-XX:TieredStopAtLevel=1'

cd "$directory"
mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy \
  -Dartifact="org.keycloak:keycloak-quarkus-dist:$version:tar.gz" -DoutputDirectory=.
tar -xzf keycloak-*.tar.gz --strip-components=1
rm keycloak-*.tar.gz
bin/kc.sh build --db=dev-file
ln -s "$home" jdk
touch ready
