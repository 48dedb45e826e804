import dev.pinwheel.etcd.v3.EtcdClient
import java.time.Duration
import kotlinx.coroutines.*

/** Cancels coroutines that use the helpers of the guide for Kotlin. */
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

        // The lock arrives while this coroutine occupies the only thread, so the other one is cancelled before it resumes.
        val arrived = etcd.async().locks().acquire("printer")
        val late = launch(start = CoroutineStart.UNDISPATCHED) { arrived.awaitOrClose(etcd).use { error("was cancelled") } }
        held.close()
        arrived.join()
        late.cancelAndJoin()
        etcd.locks().tryAcquire("printer", Duration.ofSeconds(10)).orElseThrow().close()
        println("the late lock is free")
    }
}
