package example;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinwheel.etcd.SrvDiscovery;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** Runs {@link Example}, and then discovers etcd through a DNS SRV record, which requires an additional JDK module. */
public final class SrvExample {
    private static final int HEADER = 12;
    private static final byte[] TARGET = "\11localhost\0".getBytes(US_ASCII);

    private SrvExample() {}

    public static void main(String[] args) throws IOException {
        Example.main(args);
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                DatagramSocket names = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            new Thread(() -> serve(names, cluster.endpoints().get(0).getPort()), "name-server").start();
            SrvDiscovery discovery = SrvDiscovery.under("example.test").withNameServer((InetSocketAddress) names.getLocalSocketAddress());
            try (EtcdClient etcd = EtcdClient.builder().discover(discovery).build()) {
                etcd.kv().put("greeting", "hello");
                System.out.println("srv: " + etcd.kv().get("greeting").orElseThrow().value());
            }
        }
    }

    /** Serves DNS SRV queries. Returns one record for HTTP endpoints and none for HTTPS endpoints. */
    private static void serve(DatagramSocket socket, int port) {
        try {
            while (true) {
                DatagramPacket query = new DatagramPacket(new byte[512], 512);
                socket.receive(query);
                String text = new String(query.getData(), US_ASCII);
                ByteBuffer response = ByteBuffer.allocate(512).put(query.getData(), 0, text.indexOf(0, HEADER) + 5);
                response.putShort(2, (short) 0x8580).putInt(8, 0);
                if (!text.contains("-ssl")) {
                    response.putShort(6, (short) 1).putShort((short) (0xc000 + HEADER)).putShort((short) 33).putShort((short) 1).putInt(30);
                    response.putShort((short) (6 + TARGET.length)).putInt(0).putShort((short) port).put(TARGET);
                }
                socket.send(new DatagramPacket(response.array(), response.position(), query.getSocketAddress()));
            }
        } catch (IOException closed) {
            // main() closed the socket, so stop serving.
        }
    }
}
