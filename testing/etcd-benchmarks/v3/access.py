"""The ways in which a client reaches a cluster. Each lets it reach only the members that have been opened."""
import os
import socket
import struct
import threading

from cluster import DATA, MEMBERS, url


class ThreeEndpoints:
    """The client has an endpoint for each member."""

    def __init__(self, cluster, victim):
        self.cluster = cluster
        self.listeners = cluster.ports.endpoint
        self.endpoints = [url(port) for port in self.listeners]
        self.environment = {}

    def open(self, member):
        self.cluster.network("listen", self.listeners[member], self.cluster.ports.member[member])

    def connections(self):
        """The number of connections to each listener."""
        return [int(self.cluster.network("count", listener)) for listener in self.listeners]

    def close(self):
        pass


class Balancer(ThreeEndpoints):
    """The client has one endpoint: a TCP balancer without health checks, which takes the members in turn."""

    def __init__(self, cluster, victim):
        super().__init__(cluster, victim)
        self.listeners = self.listeners[:1]
        self.endpoints = self.endpoints[:1]

    def open(self, member):
        self.cluster.network("listen", self.listeners[0], self.cluster.ports.member[member])


class OneName(ThreeEndpoints):
    """The client has one endpoint, whose name has the addresses of all members. The victim's is the first."""

    NAME = "etcd.test"

    def __init__(self, cluster, victim):
        super().__init__(cluster, victim)
        port = cluster.ports.endpoint[0]
        self.listeners = [f"127.0.0.{2 + (member - victim) % 3}:{port}" for member in MEMBERS]
        self.endpoints = [f"http://{self.NAME}:{port}"]
        addresses = [f"127.0.0.{2 + i}" for i in MEMBERS]
        hosts = f"{DATA}/{cluster.ports.first}-hosts"
        with open(hosts, "w") as file:
            file.writelines(f"{address} {self.NAME}\n" for address in addresses)
        self.names = NameServer(addresses)
        # Java reads the file. Go has no option for one, so its driver asks the name server.
        options = f"-Djdk.net.hosts.file={hosts} -Dvertx.disableDnsResolver=true"
        self.environment = {"JDK_JAVA_OPTIONS": f"{os.environ.get('JDK_JAVA_OPTIONS', '')} {options}",
                            "BENCH_V3_NAME_SERVER": "%s:%d" % self.names.address,
                            "NO_PROXY": self.NAME, "no_proxy": self.NAME}

    def close(self):
        self.names.end()


class NameServer(threading.Thread):
    """Answers each question for IPv4 addresses with the same ones, in the same order."""

    def __init__(self, addresses):
        super().__init__(daemon=True)
        self.records = [struct.pack("!HHHIH", 0xC00C, 1, 1, 30, 4) + socket.inet_aton(address) for address in addresses]
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind(("127.0.0.1", 0))
        self.address = self.socket.getsockname()
        self.start()

    def run(self):
        while True:
            query, sender = self.socket.recvfrom(512)
            if not query:
                return
            question = query[12:query.index(0, 12) + 5]
            records = self.records if question[-4:-2] == b"\0\1" else []
            self.socket.sendto(query[:2] + struct.pack("!5H", 0x8580, 1, len(records), 0, 0) + question + b"".join(records), sender)

    def end(self):
        self.socket.sendto(b"", self.address)
        self.join()
        self.socket.close()
