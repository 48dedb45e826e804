package main

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// A link is one forwarded connection. While it is cut, both its sockets drop every packet that arrives. So the two ends
// get no acknowledgement, as if a cable were unplugged.
type link struct {
	port           string
	peer           string // The id of the etcd member that has connected, if it is one.
	isForgotten    bool   // It stays cut for good.
	client, server *net.TCPConn
	open           chan struct{} // Closed while data may pass.
}

// A cut concerns the connections to a port, or those from a member.
type cut struct{ port, peer string }

// The mutex guards the maps, and the fields of links.
var (
	mu        sync.Mutex
	links     = map[*link]bool{}
	cuts      = map[cut]bool{}
	listeners = map[string]*net.TCPListener{}
	upstreams = map[string][]string{} // For each port. The first one gets the next connection.
)

// runNetwork reads commands from standard input and answers each with a line:
// "listen PORT UPSTREAM", "cut PORT", "cut-member ID", "heal", "forget PORT", "reset PORT" and "count PORT".
// PORT may also be ADDRESS:PORT. Another "listen" for a port adds an upstream; connections go to them in turn.
func runNetwork() {
	commands := bufio.NewScanner(os.Stdin)
	for commands.Scan() {
		printLine("%s", obey(strings.Fields(commands.Text())))
	}
}

func obey(command []string) string {
	mu.Lock()
	defer mu.Unlock()
	switch command[0] {
	case "listen":
		if err := listen(command[1], command[2]); err != nil {
			return "error " + err.Error()
		}
	case "cut":
		cuts[cut{port: command[1]}] = true
		applyCuts()
	case "cut-member":
		cuts[cut{peer: command[1]}] = true
		applyCuts()
	case "heal":
		clear(cuts)
		applyCuts()
	case "forget":
		for l := range links {
			l.isForgotten = l.isForgotten || l.port == command[1]
		}
		applyCuts()
	case "reset":
		for l := range links {
			if l.port == command[1] {
				l.client.SetLinger(0)
				l.client.Close()
			}
		}
	case "count":
		n := 0
		for l := range links {
			if l.port == command[1] && l.server != nil {
				n++
			}
		}
		return fmt.Sprint(n)
	default:
		return "error unknown command"
	}
	return "ok"
}

func listen(port, upstream string) error {
	upstreams[port] = append(upstreams[port], upstream)
	if listeners[port] != nil {
		return nil
	}
	local := port
	if !strings.Contains(port, ":") {
		local = "127.0.0.1:" + port
	}
	address, err := net.ResolveTCPAddr("tcp4", local)
	if err != nil {
		return err
	}
	listener, err := net.ListenTCP("tcp4", address)
	if err != nil {
		return err
	}
	listeners[port] = listener
	go func() {
		for {
			client, err := listener.AcceptTCP()
			if err != nil {
				return
			}
			go forward(client, port, nextUpstream(port))
		}
	}()
	return nil
}

func nextUpstream(port string) string {
	mu.Lock()
	defer mu.Unlock()
	next := upstreams[port][0]
	upstreams[port] = append(upstreams[port][1:], next)
	return next
}

func forward(client *net.TCPConn, port, upstream string) {
	client.SetKeepAlive(false)
	first := make([]byte, 64<<10)
	n, err := client.Read(first) // In HTTP and gRPC, the client speaks first.
	if err != nil {
		client.Close()
		return
	}
	l := &link{port: port, client: client, open: make(chan struct{})}
	close(l.open)
	if _, rest, ok := bytes.Cut(first[:n], []byte("X-Server-From: ")); ok {
		id, _, _ := bytes.Cut(rest, []byte("\r\n"))
		l.peer = string(id)
	}
	mu.Lock()
	links[l] = true
	applyCuts()
	mu.Unlock()
	l.waitUntilOpen()
	server, err := net.Dial("tcp4", "127.0.0.1:"+upstream)
	if err != nil {
		l.close()
		return
	}
	mu.Lock()
	l.server = server.(*net.TCPConn)
	l.server.SetKeepAlive(false)
	mu.Unlock()
	if _, err := l.server.Write(first[:n]); err != nil {
		l.close()
		return
	}
	go l.copy(l.server, client)
	l.copy(client, l.server)
}

func (l *link) copy(to, from *net.TCPConn) {
	buffer := make([]byte, 64<<10)
	for {
		n, err := from.Read(buffer)
		l.waitUntilOpen()
		if n > 0 {
			if _, err := to.Write(buffer[:n]); err != nil {
				break
			}
		}
		if err != nil {
			break
		}
	}
	l.close()
}

func (l *link) waitUntilOpen() {
	mu.Lock()
	open := l.open
	mu.Unlock()
	<-open
}

func (l *link) close() {
	mu.Lock()
	defer mu.Unlock()
	l.client.SetLinger(0)
	l.client.Close()
	if l.server != nil {
		l.server.Close()
	}
	delete(links, l)
}

// applyCuts cuts or opens every link and listener as the map says. The caller holds the mutex.
func applyCuts() {
	for l := range links {
		isCut := l.isForgotten || cuts[cut{port: l.port}] || l.peer != "" && cuts[cut{peer: l.peer}]
		select {
		case <-l.open:
			if isCut {
				l.open = make(chan struct{})
				dropPackets(l.client, true)
				dropPackets(l.server, true)
			}
		default:
			if !isCut {
				dropPackets(l.client, false)
				dropPackets(l.server, false)
				close(l.open)
			}
		}
	}
	for port, listener := range listeners {
		raw, err := listener.SyscallConn()
		if err == nil {
			raw.Control(func(socket uintptr) { filter(socket, cuts[cut{port: port}]) })
		}
	}
}

func dropPackets(connection *net.TCPConn, drop bool) {
	if connection == nil {
		return
	}
	raw, err := connection.SyscallConn()
	if err == nil {
		raw.Control(func(socket uintptr) { filter(socket, drop) })
	}
}

// filter attaches a program to a socket that accepts 0 bytes of each packet, or detaches it.
func filter(socket uintptr, drop bool) {
	if !drop {
		unix.SetsockoptInt(int(socket), unix.SOL_SOCKET, unix.SO_DETACH_FILTER, 0)
		return
	}
	program := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: 0}
	unix.SetsockoptSockFprog(int(socket), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: 1, Filter: &program})
}
