// Command talos-config generates, patches and validates machine configurations: the part of talosctl that the
// lab uses, with the same arguments. It builds in a quarter of talosctl's time.
package main

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/siderolabs/talos/pkg/machinery/config"
	"github.com/siderolabs/talos/pkg/machinery/config/bundle"
	"github.com/siderolabs/talos/pkg/machinery/config/configloader"
	"github.com/siderolabs/talos/pkg/machinery/config/configpatcher"
	"github.com/siderolabs/talos/pkg/machinery/config/encoder"
	"github.com/siderolabs/talos/pkg/machinery/config/generate"
	"github.com/siderolabs/talos/pkg/machinery/config/generate/secrets"
	"github.com/siderolabs/talos/pkg/machinery/config/machine"
	"github.com/siderolabs/talos/pkg/machinery/config/validation"
	"github.com/siderolabs/talos/pkg/machinery/constants"
	"github.com/siderolabs/talos/pkg/machinery/version"
	"go.yaml.in/yaml/v4"
)

// cloudMode is the runtime mode of platforms such as nocloud: Talos is installed and not in a container.
type cloudMode struct{}

func (cloudMode) String() string        { return "cloud" }
func (cloudMode) RequiresInstall() bool { return false }
func (cloudMode) InContainer() bool     { return false }

// texts collects the values of a flag that is given several times.
type texts []string

func (t *texts) String() string         { return strings.Join(*t, ",") }
func (t *texts) Set(value string) error { *t = append(*t, value); return nil }

// contract returns the version contract of a Talos release, by default that of this module.
func contract(version string) (*config.VersionContract, error) {
	if version == "" {
		return nil, nil
	}

	return config.ParseContractFromVersion(version)
}

func genSecrets(flags *flag.FlagSet, arguments []string) ([]byte, error) {
	talosVersion := flags.String("talos-version", "", "")
	flags.String("output-file", "-", "")

	if err := flags.Parse(arguments); err != nil {
		return nil, err
	}

	features, err := contract(*talosVersion)
	if err != nil {
		return nil, err
	}

	made, err := secrets.NewBundle(secrets.NewFixedClock(time.Now()), features)
	if err != nil {
		return nil, err
	}

	return yaml.Marshal(made)
}

func genConfig(flags *flag.FlagSet, arguments []string) ([]byte, error) {
	if len(arguments) < 2 {
		return nil, fmt.Errorf("gen config: a cluster name and an endpoint are needed")
	}

	var patches texts

	flags.Var(&patches, "config-patch", "")
	secretsFile := flags.String("with-secrets", "", "")
	outputType := flags.String("output-types", "", "")
	talosVersion := flags.String("talos-version", "", "")
	kubernetesVersion := flags.String("kubernetes-version", constants.DefaultKubernetesVersion, "")
	hasDocs := flags.Bool("with-docs", true, "")
	hasExamples := flags.Bool("with-examples", true, "")
	flags.String("output", "-", "")

	if err := flags.Parse(arguments[2:]); err != nil {
		return nil, err
	}

	features, err := contract(*talosVersion)
	if err != nil {
		return nil, err
	}

	known, err := secrets.LoadBundle(*secretsFile)
	if err != nil {
		return nil, err
	}

	options := []generate.Option{
		generate.WithSecretsBundle(known),
		generate.WithInstallDisk("/dev/sda"),
		generate.WithInstallImage("ghcr.io/siderolabs/installer:" + version.Tag),
		generate.WithDNSDomain("cluster.local"),
		generate.WithClusterDiscovery(true),
	}
	if features != nil {
		options = append(options, generate.WithVersionContract(features))
	}

	loaded, err := configpatcher.LoadPatches(patches)
	if err != nil {
		return nil, err
	}

	made, err := bundle.NewBundle(
		bundle.WithInputOptions(&bundle.InputOptions{
			ClusterName: arguments[0],
			Endpoint:    arguments[1],
			KubeVersion: *kubernetesVersion,
			GenOptions:  options,
		}),
		bundle.WithPatch(loaded),
		bundle.WithVerbose(false),
	)
	if err != nil {
		return nil, err
	}

	if *outputType == "talosconfig" {
		return yaml.Marshal(made.TalosConfig())
	}

	role, err := machine.ParseType(*outputType)
	if err != nil {
		return nil, err
	}

	comments := encoder.CommentsDisabled
	if *hasDocs {
		comments |= encoder.CommentsDocs
	}

	if *hasExamples {
		comments |= encoder.CommentsExamples
	}

	return made.Serialize(comments, role)
}

func patch(flags *flag.FlagSet, arguments []string) ([]byte, error) {
	if len(arguments) < 1 {
		return nil, fmt.Errorf("machineconfig patch: a file is needed")
	}

	var patches texts

	flags.Var(&patches, "patch", "")

	if err := flags.Parse(arguments[1:]); err != nil {
		return nil, err
	}

	data, err := os.ReadFile(arguments[0])
	if err != nil {
		return nil, err
	}

	loaded, err := configpatcher.LoadPatches(patches)
	if err != nil {
		return nil, err
	}

	patched, err := configpatcher.Apply(configpatcher.WithBytes(data), loaded)
	if err != nil {
		return nil, err
	}

	text, err := patched.Bytes()

	return append(text, '\n'), err
}

func validate(flags *flag.FlagSet, arguments []string) ([]byte, error) {
	file := flags.String("config", "", "")
	flags.String("mode", "cloud", "")

	if err := flags.Parse(arguments); err != nil {
		return nil, err
	}

	read, err := configloader.NewFromFile(*file)
	if err != nil {
		return nil, err
	}

	_, err = read.Validate(cloudMode{}, validation.WithLocal())

	return nil, err
}

var commands = map[string]func(*flag.FlagSet, []string) ([]byte, error){
	"gen secrets":         genSecrets,
	"gen config":          genConfig,
	"machineconfig patch": patch,
	"validate":            validate,
}

func run(arguments []string) ([]byte, error) {
	for words := 1; words <= 2 && words <= len(arguments); words++ {
		name := strings.Join(arguments[:words], " ")
		if command, isKnown := commands[name]; isKnown {
			return command(flag.NewFlagSet(name, flag.ContinueOnError), arguments[words:])
		}
	}

	return nil, fmt.Errorf("unknown command: %s", strings.Join(arguments, " "))
}

func main() {
	output, err := run(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}

	if _, err := os.Stdout.Write(output); err != nil {
		os.Exit(1)
	}
}
