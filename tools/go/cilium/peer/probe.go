package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/miekg/dns"
)

var timeout time.Duration

// tests/drills/grounds/cilium/flow.ts describes the fields and the results.
type probe struct {
	Host, Protocol, Query, URL string
	Port                       int
}

func query(network, server, name string) (string, error) {
	client := dns.Client{Net: network, Timeout: timeout}
	reply, _, err := client.Exchange(new(dns.Msg).SetQuestion(dns.Fqdn(name), dns.TypeA), server)
	if err != nil {
		return "", err
	}
	if reply.Rcode != dns.RcodeSuccess && reply.Rcode != dns.RcodeNameError {
		return "", errors.New(dns.RcodeToString[reply.Rcode])
	}
	for _, record := range reply.Answer {
		if address, ok := record.(*dns.A); ok {
			return address.A.String(), nil
		}
	}
	return "", nil
}

// resolve is as strict as musl, which stops at a refused name of the search list.
func resolve(host string) (string, error) {
	if net.ParseIP(host) != nil {
		return host, nil
	}
	for line := range strings.Lines(string(must(os.ReadFile("/etc/hosts")))) {
		if words := strings.Fields(line); slices.Contains(words, host) {
			return words[0], nil
		}
	}
	config := must(dns.ClientConfigFromFile("/etc/resolv.conf"))
	for _, name := range config.NameList(host) {
		if address, err := query("udp", config.Servers[0]+":53", name); address != "" || err != nil {
			return address, err
		}
	}
	return "", errors.New("NXDOMAIN")
}

func request(connection net.Conn, url string) (string, error) {
	transport := http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return connection, nil }}
	response, err := transport.RoundTrip(must(http.NewRequest("GET", url, nil)))
	if err != nil {
		return "", err
	}
	body, err := io.ReadAll(response.Body)
	return strings.TrimSpace(fmt.Sprint(response.StatusCode, " ", string(body))), err
}

func (p probe) run() (string, error) {
	address, err := resolve(p.Host)
	if err != nil || p.Port == 0 {
		return "resolved " + address, err
	}
	if net.ParseIP(address).IsLinkLocalUnicast() {
		return "", errors.New("not sent: link-local address")
	}
	network, server := strings.ToLower(p.Protocol), net.JoinHostPort(address, fmt.Sprint(p.Port))
	if p.Query != "" {
		answer, err := query(network, server, p.Query)
		return "resolved " + answer, err
	}
	connection, err := net.DialTimeout(network, server, timeout)
	if err != nil {
		return "", err
	}
	defer connection.Close()
	if p.URL != "" {
		// The Gateway can wait for its backend.
		connection.SetDeadline(time.Now().Add(timeout + 5*time.Second))
		return request(connection, p.URL)
	}
	if network == "udp" {
		// Name servers answer it too.
		connection.Write(must(new(dns.Msg).SetQuestion("peer.cluster.local.", dns.TypeA).Pack()))
		connection.SetDeadline(time.Now().Add(timeout))
		_, err = connection.Read(make([]byte, 512))
	}
	return "open", err
}

func (p probe) result() string {
	result, err := p.run()
	switch {
	case err == nil:
		return result
	case os.IsTimeout(err):
		return "timeout"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "closed"
	}
	return err.Error()
}
