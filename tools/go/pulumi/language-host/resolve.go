package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// missing returns the error for a file that npm installs.
func missing(what string) error {
	return status.Errorf(codes.FailedPrecondition, "%s; run 'npm install' first", what)
}

// nearest searches a directory and then its ancestors for a path, as Node does for packages.
func nearest(directory, path string) (string, bool) {
	for {
		candidate := filepath.Join(directory, path)
		if _, err := os.Stat(candidate); err == nil {
			return candidate, true
		}
		parent := filepath.Dir(directory)
		if parent == directory {
			return "", false
		}
		directory = parent
	}
}

// runner finds a script of the program's own @pulumi/pulumi, such as "run".
func runner(directory, name string) (string, error) {
	script, found := nearest(directory, filepath.Join("node_modules", "@pulumi", "pulumi", "cmd", name, "index.js"))
	if !found {
		return "", missing(fmt.Sprintf("@pulumi/pulumi is not installed in or above %s", directory))
	}
	return script, nil
}

// nodeExecutable prefers the Node in the program's packages. The one on PATH may be too old for Pulumi's SDK.
func nodeExecutable(directory string) (string, error) {
	if node, found := nearest(directory, filepath.Join("node_modules", ".bin", "node")); found {
		return node, nil
	}
	node, err := exec.LookPath("node")
	if err != nil {
		return "", missing(fmt.Sprintf("node is neither on PATH nor installed in or above %s", directory))
	}
	return node, nil
}

// checkEntry rejects a program whose entry point is missing. Pulumi's scripts would load the directory instead,
// and fail with a misleading error.
func checkEntry(directory, entry string) error {
	if entry != "." && entry != "" {
		if file := filepath.Join(directory, entry); !isModule(file) {
			return missing(fmt.Sprintf("%s (main in Pulumi.yaml): no such file", file))
		}
		return nil
	}
	manifest, found := nearest(directory, "package.json")
	if !found {
		return nil
	}
	text, err := os.ReadFile(manifest)
	if err != nil {
		return status.Error(codes.FailedPrecondition, err.Error())
	}
	var content struct{ Main string }
	if err := json.Unmarshal(text, &content); err != nil {
		return status.Errorf(codes.FailedPrecondition, "%s: %v", manifest, err)
	}
	file := filepath.Join(filepath.Dir(manifest), content.Main)
	if content.Main != "" && !isModule(file) {
		return missing(fmt.Sprintf("%s (main in %s): no such file", file, manifest))
	}
	return nil
}

// isModule reports whether Node can resolve this path.
func isModule(path string) bool {
	suffixes := []string{"", ".js", ".json", ".mjs", ".cjs", ".ts", "/index.js", "/index.ts"}
	for _, suffix := range suffixes {
		if _, err := os.Stat(path + suffix); err == nil {
			return true
		}
	}
	return false
}
