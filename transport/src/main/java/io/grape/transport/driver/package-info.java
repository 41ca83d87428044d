/**
 * Launches or connects to the Aeron media driver, and configures its directory, sockets, retransmission and idle
 * strategies.
 *
 * <p>Start reading at {@link io.grape.transport.driver.DriverHandle}, which may be opened and closed from any thread.
 * This package is independent of Grape's streams and peers. docs/design/transport.md gives the reason for each
 * extension of the driver.
 */
@NullMarked
package io.grape.transport.driver;

import org.jspecify.annotations.NullMarked;
