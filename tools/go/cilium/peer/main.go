// A server and a client in place of the program of a pod or of a host.
//
//	peer serve <name> <protocol>/<port>…   answers HTTP and UDP with the name and the client's address
//	peer probe <seconds>                   reads a JSON list of probes, and prints the list of their results
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func serve(name string, ports []string) {
	for _, one := range ports {
		protocol, port, _ := strings.Cut(one, "/")
		if protocol == "TCP" {
			go http.Serve(must(net.Listen("tcp4", ":"+port)), http.HandlerFunc(func(out http.ResponseWriter, in *http.Request) {
				fmt.Fprint(out, name, " ", in.RemoteAddr)
			}))
			continue
		}
		socket := must(net.ListenPacket("udp4", ":"+port))
		go func() {
			for {
				if _, client, err := socket.ReadFrom(make([]byte, 512)); err == nil {
					socket.WriteTo([]byte(name+" "+client.String()), client)
				}
			}
		}()
	}
	time.Sleep(24 * time.Hour)
}

func main() {
	if os.Args[1] == "serve" {
		serve(os.Args[2], os.Args[3:])
		return
	}
	timeout = must(time.ParseDuration(os.Args[2] + "s"))
	var probes []probe
	if err := json.NewDecoder(os.Stdin).Decode(&probes); err != nil {
		log.Fatal(err)
	}
	results := make([]string, len(probes))
	var running sync.WaitGroup
	for index, one := range probes {
		running.Go(func() { results[index] = one.result() })
		// A burst would overflow the queue of the tunnel.
		time.Sleep(time.Millisecond)
	}
	running.Wait()
	json.NewEncoder(os.Stdout).Encode(results)
}
