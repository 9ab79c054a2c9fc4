// Runs the controllers or the HTTP-01 solver of cert-manager, with the arguments of their pods.
// The Go module of cert-manager has both, but not its commands.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/cert-manager/cert-manager/pkg/controller"
	"github.com/cert-manager/cert-manager/pkg/controller/configfile"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/acme"
	"github.com/cert-manager/cert-manager/pkg/issuer/acme/dns/util"
	"github.com/cert-manager/cert-manager/pkg/issuer/acme/http/solver"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/ca"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/selfsigned"
	"github.com/cert-manager/cert-manager/pkg/logs"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// readOptions decodes a ControllerConfiguration with cert-manager's own defaults. An unknown key is an error.
func readOptions(path string) (options controller.ContextOptions, workers int) {
	file := configfile.New()
	if err := file.DecodeAndConfigure(must(os.ReadFile(path))); err != nil {
		log.Fatal(err)
	}
	config := file.Config
	http01, dns01 := config.ACMEHTTP01Config, config.ACMEDNS01Config
	options.KubernetesAPIQPS, options.KubernetesAPIBurst = config.KubernetesAPIQPS, config.KubernetesAPIBurst
	options.EnableGatewayAPI = config.GatewayAPIConfig.Enabled
	options.EnableOwnerRef = config.EnableCertificateOwnerRef
	options.DefaultAutoCertificateAnnotations = config.IngressShimConfig.DefaultAutoCertificateAnnotations
	options.MaxConcurrentChallenges = config.MaxConcurrentChallenges
	options.DefaultIssuerGroup = config.IngressShimConfig.DefaultIssuerGroup
	options.CertificateRequestMinimumBackoffDuration = config.CertificateRequestMinimumBackoffDuration
	options.CertificateRequestMaximumBackoffDuration = config.CertificateRequestMaximumBackoffDuration
	options.HTTP01SolverImage = http01.SolverImage
	options.HTTP01SolverResourceLimitsMemory = resource.MustParse(http01.SolverResourceLimitsMemory)
	options.ACMEHTTP01SolverRunAsNonRoot = http01.SolverRunAsNonRoot
	options.HTTP01SolverNameservers = http01.SolverNameservers
	options.DNS01CheckAuthoritative = !dns01.RecursiveNameserversOnly
	options.DNS01CheckRetryPeriod = dns01.CheckRetryPeriod
	options.DNS01Nameservers = dns01.RecursiveNameservers
	if len(options.DNS01Nameservers) == 0 {
		options.DNS01Nameservers = util.RecursiveNameservers
	}
	return options, config.NumberOfConcurrentWorkers
}

func runControllers(options controller.ContextOptions, workers int) {
	ctx := logs.NewContext(context.Background(), logs.Log)
	factory := must(controller.NewContextFactory(ctx, options))
	for name, create := range controller.Known() {
		isOff := strings.HasPrefix(name, "certificatesigningrequests") || name == "listenerset" ||
			name == "gateway-shim" && !options.EnableGatewayAPI
		if !isOff {
			one := must(create(factory))
			go func() { log.Fatal(name, one.Run(workers, ctx)) }()
		}
	}
	shared := must(factory.Build())
	shared.SharedInformerFactory.Start(ctx.Done())
	shared.KubeSharedInformerFactory.Start(ctx.Done())
	shared.HTTP01ResourceMetadataInformersFactory.Start(ctx.Done())
	shared.GWShared.Start(ctx.Done())
	select {}
}

func main() {
	var challenge solver.HTTP01Solver
	pflag.IntVar(&challenge.ListenPort, "listen-port", 0, "port of the solver")
	pflag.StringVar(&challenge.Domain, "domain", "", "name of the challenge")
	pflag.StringVar(&challenge.Token, "token", "", "token of the challenge")
	pflag.StringVar(&challenge.Key, "key", "", "answer of the challenge")
	config := pflag.String("config", "", "file with a ControllerConfiguration")
	namespace := pflag.String("cluster-resource-namespace", "", "namespace of the Secrets of ClusterIssuers")
	for _, name := range []string{"v", "leader-election-namespace", "acme-http01-solver-image", "max-concurrent-challenges"} {
		pflag.String(name, "", "has no effect")
	}
	pflag.Parse()
	if challenge.Token != "" {
		log.Fatal(challenge.Listen(logs.Log))
	}
	options, workers := readOptions(*config)
	options.ClusterResourceNamespace = *namespace
	runControllers(options, workers)
}
