// Command order requests a certificate by DNS-01, with the ACME library that cert-manager has forked. The
// caller manages the DNS records: the command prints each request as one line of JSON, and continues after it
// has read a line from standard input.
package main

import (
	"bufio"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/crypto/acme"
)

const (
	// patience is the timeout of an order.
	patience = 20 * time.Minute
	// requestPatience is the timeout of one HTTP request.
	requestPatience = 2 * time.Minute
)

// line is one line of output. Exactly one field is set.
type line struct {
	Present *record `json:"present,omitempty"`
	CleanUp *record `json:"cleanUp,omitempty"`
	// Late is a timeout error, which a busy machine can cause.
	Late string `json:"late,omitempty"`
	// Refused is the reason why the CA rejected the authorization.
	Refused string `json:"refused,omitempty"`
	// Chain is the certificate chain in PEM.
	Chain string `json:"chain,omitempty"`
}

// record is the TXT record of a DNS-01 challenge.
type record struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

var answers = bufio.NewReader(os.Stdin)

func say(text line) error { return json.NewEncoder(os.Stdout).Encode(text) }

func ask(text line) error {
	if err := say(text); err != nil {
		return err
	}
	_, err := answers.ReadString('\n')
	return err
}

func newKey() (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }

// patient is a transport that respects Retry-After (RFC 8555, 7.4). The library ignores that header and polls a
// finalized order immediately. Pebble deadlocks if an order is polled while it is being completed: it takes the
// order's read lock twice, and a writer in between blocks the second attempt.
type patient struct {
	next  http.RoundTripper
	until time.Time
}

func (p *patient) RoundTrip(request *http.Request) (*http.Response, error) {
	wait := time.NewTimer(time.Until(p.until))
	defer wait.Stop()
	select {
	case <-request.Context().Done():
		return nil, request.Context().Err()
	case <-wait.C:
	}
	response, err := p.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if seconds, err := strconv.Atoi(response.Header.Get("Retry-After")); err == nil {
		p.until = time.Now().Add(time.Duration(seconds) * time.Second)
	}
	return response, nil
}

// newClient creates a client for an ACME directory. It trusts the CA certificate in a file.
func newClient(directory, trust string) (*acme.Client, error) {
	text, err := os.ReadFile(trust)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s: no certificate in PEM", trust)
	}
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}
	client := &http.Client{Transport: &patient{next: transport}, Timeout: requestPatience}
	return &acme.Client{Key: key, DirectoryURL: directory, HTTPClient: client}, nil
}

// prove solves the challenge of one authorization, then removes its record.
func prove(ctx context.Context, client *acme.Client, url string) (err error) {
	authorization, err := client.GetAuthorization(ctx, url)
	if err != nil || authorization.Status == acme.StatusValid {
		return err
	}
	for _, challenge := range authorization.Challenges {
		if challenge.Type != "dns-01" {
			continue
		}
		value, err := client.DNS01ChallengeRecord(challenge.Token)
		if err != nil {
			return err
		}
		proof := &record{Name: "_acme-challenge." + authorization.Identifier.Value + ".", Value: value}
		if err := ask(line{Present: proof}); err != nil {
			return err
		}
		_, err = client.Accept(ctx, challenge)
		if err == nil {
			_, err = client.WaitAuthorization(ctx, url)
		}
		return errors.Join(err, ask(line{CleanUp: proof}))
	}
	return errors.New("the authority offers no dns-01")
}

// order validates the names in sequence, as cert-manager does for names that share a record.
func order(ctx context.Context, client *acme.Client, names []string) (string, error) {
	if _, err := client.Register(ctx, &acme.Account{}, acme.AcceptTOS); err != nil {
		return "", err
	}
	order, err := client.AuthorizeOrder(ctx, acme.DomainIDs(names...))
	if err != nil {
		return "", err
	}
	for _, url := range order.AuthzURLs {
		if err := prove(ctx, client, url); err != nil {
			return "", err
		}
	}
	if order, err = client.WaitOrder(ctx, order.URI); err != nil {
		return "", err
	}
	key, err := newKey()
	if err != nil {
		return "", err
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: names}, key)
	if err != nil {
		return "", err
	}
	chain, _, err := client.CreateCertFromOrder(ctx, order, request, true)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	for _, der := range chain {
		if err := pem.Encode(&text, &pem.Block{Type: "CERTIFICATE", Bytes: der}); err != nil {
			return "", err
		}
	}
	return text.String(), nil
}

func run(directory, trust string, names []string) error {
	client, err := newClient(directory, trust)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	chain, err := order(ctx, client, names)
	var refusal *acme.AuthorizationError
	if errors.As(err, &refusal) {
		// Pebble's DNS timeout is two seconds and is not configurable.
		if strings.Contains(refusal.Error(), "i/o timeout") {
			return say(line{Late: refusal.Error()})
		}
		return say(line{Refused: refusal.Error()})
	}
	var late net.Error
	if errors.As(err, &late) && late.Timeout() {
		return say(line{Late: err.Error()})
	}
	if err != nil {
		return err
	}
	return say(line{Chain: chain})
}

func main() {
	directory := flag.String("directory", "", "URL of the ACME server's directory")
	trust := flag.String("trust", "", "file with the authority of the ACME server, in PEM")
	flag.Parse()
	if err := run(*directory, *trust, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
