package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"syscall"

	cilium "github.com/cilium/proxy/go/cilium/api"
	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listener "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	manager "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	envoytls "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
)

// The marks of packets that come from the proxy.
const ingressMark, egressMark = 0x0A00, 0x0B00

var sockets = map[string]net.Listener{}

// marked lets a socket use the addresses of others, and marks its packets.
func marked(mark uint32) func(string, string, syscall.RawConn) error {
	return func(_, _ string, socket syscall.RawConn) (err error) {
		socket.Control(func(file uintptr) {
			err = errors.Join(
				syscall.SetsockoptInt(int(file), syscall.SOL_IP, syscall.IP_TRANSPARENT, 1),
				syscall.SetsockoptInt(int(file), syscall.SOL_SOCKET, syscall.SO_MARK, int(mark)))
		})
		return err
	}
}

func addressOf(address *core.Address) string {
	socket := address.GetSocketAddress()
	return net.JoinHostPort(socket.GetAddress(), fmt.Sprint(socket.GetPortValue()))
}

func addressesOf(one *listener.Listener) []string {
	addresses := []string{addressOf(one.Address)}
	for _, additional := range one.AdditionalAddresses {
		addresses = append(addresses, addressOf(additional.Address))
	}
	return slices.DeleteFunc(addresses, func(address string) bool { return address[0] == '[' })
}

func metadataOf(one *listener.Listener) *cilium.BpfMetadata {
	var metadata cilium.BpfMetadata
	for _, filter := range one.GetListenerFilters() {
		filter.GetTypedConfig().UnmarshalTo(&metadata)
	}
	return &metadata
}

func listenerAt(address string) *listener.Listener {
	return find(func(one *listener.Listener) bool { return slices.Contains(addressesOf(one), address) })
}

// bind opens the sockets of new listeners, and closes those of removed ones.
func bind(listeners []*listener.Listener) {
	for address, socket := range sockets {
		if listenerAt(address) == nil {
			socket.Close()
			delete(sockets, address)
		}
	}
	for _, one := range listeners {
		mark := uint32(egressMark)
		if metadataOf(one).IsIngress {
			mark = ingressMark
		}
		for _, address := range addressesOf(one) {
			if sockets[address] != nil {
				continue
			}
			config := net.ListenConfig{Control: marked(mark)}
			config.SetMultipathTCP(false)
			socket, err := config.Listen(context.Background(), "tcp4", address)
			if err != nil {
				log.Fatal(err)
			}
			sockets[address] = socket
			go func() {
				for connection, err := socket.Accept(); err == nil; connection, err = socket.Accept() {
					go answer(listenerAt(address), connection)
				}
			}()
		}
	}
}

// patternsOf lists the patterns that match a host name, the most specific first.
func patternsOf(name string) []string {
	patterns := []string{name}
	for strings.Contains(name, ".") {
		_, name, _ = strings.Cut(name, ".")
		patterns = append(patterns, "*."+name)
	}
	return append(patterns, "*")
}

func chainOf(one *listener.Listener, isTLS bool, serverName string) *listener.FilterChain {
	for _, pattern := range patternsOf(serverName) {
		for _, chain := range one.GetFilterChains() {
			match := chain.GetFilterChainMatch()
			names := match.GetServerNames()
			if (match.GetTransportProtocol() == "tls") == isTLS && (slices.Contains(names, pattern) || pattern == "*" && names == nil) {
				return chain
			}
		}
	}
	return nil
}

func certificateOf(chain *listener.FilterChain) (*tls.Certificate, error) {
	var settings envoytls.DownstreamTlsContext
	chain.GetTransportSocket().GetTypedConfig().UnmarshalTo(&settings)
	for _, wanted := range settings.GetCommonTlsContext().GetTlsCertificateSdsSecretConfigs() {
		pair := find(func(one *envoytls.Secret) bool { return one.Name == wanted.Name }).GetTlsCertificate()
		certificate, err := tls.X509KeyPair(pair.GetCertificateChain().GetInlineBytes(), pair.GetPrivateKey().GetInlineBytes())
		return &certificate, err
	}
	return nil, errors.New("no certificate")
}

type buffered struct {
	net.Conn
	reader *bufio.Reader
}

func (b buffered) Read(data []byte) (int, error) { return b.reader.Read(data) }

// answer serves one request of HTTP/1.1.
func answer(one *listener.Listener, connection net.Conn) {
	defer func() { connection.Close() }()
	reader := bufio.NewReader(connection)
	chain := chainOf(one, false, "")
	const handshake = "\x16"
	if first, _ := reader.Peek(1); string(first) == handshake {
		connection = tls.Server(buffered{connection, reader}, &tls.Config{
			GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
				chain = chainOf(one, true, hello.ServerName)
				return certificateOf(chain)
			},
		})
		reader = bufio.NewReader(connection)
	}
	request, err := http.ReadRequest(reader)
	if err != nil {
		return
	}
	client := netip.MustParseAddrPort(connection.RemoteAddr().String()).Addr()
	server := netip.MustParseAddrPort(connection.LocalAddr().String())
	var response *http.Response
	if metadata := metadataOf(one); metadata.IsIngress {
		response = filter(request, client, server)
	} else {
		var settings manager.HttpConnectionManager
		for _, filter := range chain.GetFilters() {
			filter.GetTypedConfig().UnmarshalTo(&settings)
		}
		response = balance(request, client, server, metadata, settings.GetRds().GetRouteConfigName())
	}
	log.Println(client, request.Host, request.URL, response.StatusCode)
	response.Close = true
	response.Write(connection)
}
