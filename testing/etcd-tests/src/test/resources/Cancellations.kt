import dev.pinwheel.etcd.v3.EtcdClient
import java.time.Duration
import kotlinx.coroutines.*

/** Tests cancelling coroutines that use the helper functions from the Kotlin guide. */
fun main(endpoints: Array<String>) = runBlocking {
    EtcdClient.connect(*endpoints).use { etcd ->
        val held = etcd.locks().acquire("printer")
        val waitForLock = { etcd.locks().acquire("printer").close() }

        val waiter = launch { blocking(waitForLock) }
        while (etcd.clientStats().locksWaiting() == 0) yield()
        waiter.cancelAndJoin()
        ensureActive()
        println("the parent goes on")

        println("after a timeout: " + withTimeoutOrNull(100) { blocking(waitForLock) })

        // Block the only thread until the lock is acquired, so that "late" is cancelled before it can resume.
        val arrived = etcd.async().locks().acquire("printer")
        val late = launch(start = CoroutineStart.UNDISPATCHED) { arrived.awaitOrClose(etcd).use { error("was cancelled") } }
        held.close()
        arrived.join()
        late.cancelAndJoin()
        etcd.locks().tryAcquire("printer", Duration.ofSeconds(10)).orElseThrow().close()
        println("the late lock is free")
    }
}
