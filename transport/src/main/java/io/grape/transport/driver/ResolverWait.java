package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * Controls how the driver's name resolver thread idles.
 *
 * <p>The resolver rarely has work, but by default it polls 1,000 times per second because the driver never wakes it.
 * This class lets it park for longer and, in invoker mode, wakes it after each client command.
 *
 * <p>Called on the thread that runs the driver. The strategy returned by {@link #idle} is used by the resolver
 * thread.
 */
final class ResolverWait {
    private static final long UNWOKEN_REST_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Also the maximum delay in re-resolving an unresponsive peer, which happens without a client command. */
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final WakeableIdle idle = new WakeableIdle(IdleMode.BACKOFF, WakeableIdle.WOKEN_NS);
    private long commandsPosition;

    /** @param driver idle strategy of the thread that consumes resolution results */
    ResolverWait(DriverThreads threads, WakeableIdle driver) {
        idle.restsFor(threads == DriverThreads.POLLER ? REST_NS : UNWOKEN_REST_NS);
        idle.wakes(driver);
    }

    IdleStrategy idle() {
        return idle;
    }

    /** Wakes the resolver if the driver has consumed client commands since the last call. */
    @HotPath
    void onCommandsRead(long position) {
        if (position != commandsPosition) {
            commandsPosition = position;
            idle.wake();
        }
    }

    /** Returns a driver invoker that also wakes the resolver, for use while the client awaits a command response. */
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

    /** Stops long parks. Call before closing the driver, which waits for the resolver thread to exit. */
    void endRest() {
        idle.endRest();
    }
}
