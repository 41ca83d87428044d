package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * How the driver's thread for names waits. It has work when a stream is opened, which is seldom, and the driver does not wake it: by default it
 * looks a thousand times a second. Where the driver's work is done by a thread of ours, that one wakes it after each command of a client.
 *
 * <p>Thread: the one that does the driver's work; {@link #idle} is for the resolver's.
 */
final class ResolverWait {
    private static final long UNWOKEN_REST_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The name of a peer that has been silent for seconds is looked up again without a command, and waits so long. */
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final WakeableIdle idle = new WakeableIdle(IdleMode.BACKOFF, WakeableIdle.WOKEN_NS);
    private long commandsPosition;

    /** @param driver how the thread waits that takes up what was resolved */
    ResolverWait(DriverThreads threads, WakeableIdle driver) {
        idle.restsFor(threads == DriverThreads.POLLER ? REST_NS : UNWOKEN_REST_NS);
        idle.wakes(driver);
    }

    IdleStrategy idle() {
        return idle;
    }

    /** The driver has had a turn, and has read the commands of its clients up to there. */
    @HotPath
    void onCommandsRead(long position) {
        if (position != commandsPosition) {
            commandsPosition = position;
            idle.wake();
        }
    }

    /** Returns the driver as a client is to invoke it while it waits for the answer to a command. */
    AgentInvoker awaited(AgentInvoker driver, ErrorHandler errors) {
        AgentInvoker invoker = new AgentInvoker(errors, null, new Agent() {
            @Override
            public int doWork() {
                int work = driver.invoke();
                if (work > 0) {
                    idle.wake();
                }
                return work;
            }

            @Override
            public String roleName() {
                return driver.agent().roleName();
            }
        });
        invoker.start();
        return invoker;
    }

    /** The driver is about to be closed, and will wait until the thread has noticed. */
    void endRest() {
        idle.endRest();
    }
}
