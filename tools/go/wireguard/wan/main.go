// Command wan simulates latency and packet loss between two sites. It reads packets from its own TUN device,
// drops some, and writes the others back after a delay.
//
//	wan -link wan0 -delay 20ms -loss 0.01
package main

import (
	"flag"
	"log"
	"math/rand/v2"
	"time"

	"golang.org/x/sys/unix"
)

// Larger than every MTU in the drills, so that this device never limits the path MTU.
const largestPacket = 65535

// Maximum queue length. Further packets are dropped, as by a router.
const queuedPackets = 1 << 14

type packet struct {
	due   time.Time
	bytes []byte
}

func open(link string) (int, error) {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC, 0)
	if err != nil {
		return 0, err
	}
	request, err := unix.NewIfreq(link)
	if err != nil {
		return 0, err
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	return fd, unix.IoctlIfreq(fd, unix.TUNSETIFF, request)
}

func main() {
	link := flag.String("link", "wan0", "name of the device")
	delay := flag.Duration("delay", 0, "how long each packet is kept")
	loss := flag.Float64("loss", 0, "share of packets that is dropped, 0 to 1")
	seed := flag.Uint64("seed", 1, "decides which packets are dropped")
	flag.Parse()

	fd, err := open(*link)
	if err != nil {
		log.Fatalf("%s: %v", *link, err)
	}
	line := make(chan packet, queuedPackets)
	go func() {
		for p := range line {
			time.Sleep(time.Until(p.due))
			// The write fails while the device is down. The packet is then lost.
			_, _ = unix.Write(fd, p.bytes)
		}
	}()

	random := rand.New(rand.NewPCG(*seed, 0))
	buffer := make([]byte, largestPacket)
	for {
		n, err := unix.Read(fd, buffer)
		if err == unix.EINTR {
			continue
		}
		if err != nil {
			log.Fatalf("%s: %v", *link, err)
		}
		if random.Float64() < *loss {
			continue
		}
		select {
		case line <- packet{time.Now().Add(*delay), append([]byte(nil), buffer[:n]...)}:
		default:
		}
	}
}
