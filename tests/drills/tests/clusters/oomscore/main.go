// Command oomscore prints the score that Talos gives a Burstable pod under a machine configuration.
//
// Usage: oomscore <configuration> <cgroup> <MiB in use> <limit in MiB, or 0>
package main

import (
	"fmt"
	"os"
	"strconv"

	"github.com/google/cel-go/common/types"
	"github.com/siderolabs/talos/pkg/machinery/cel/celenv"
	"github.com/siderolabs/talos/pkg/machinery/config/configloader"
	"github.com/siderolabs/talos/pkg/machinery/resources/runtime"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}

	return value
}

func memory(mebibytes string) *types.Optional {
	if mebibytes == "0" {
		return types.OptionalNone
	}

	return types.OptionalOf(types.Uint(must(strconv.Atoi(mebibytes)) << 20))
}

func main() {
	expression := must(configloader.NewFromFile(os.Args[1])).OOMConfig().CgroupRankingExpression().ValueOrZero()

	fmt.Println(must(expression.EvalDouble(celenv.OOMCgroupScoring(), map[string]any{
		"class":          int(runtime.QoSCgroupClassBurstable),
		"path":           os.Args[2],
		"memory_current": memory(os.Args[3]),
		"memory_max":     memory(os.Args[4]),
	})))
}
