/**
 * A naive in-memory collection, and a random workload that compares a real one with it. The model uses the request
 * records as plain data and shares no evaluation code with the server. Start with {@code ComparedCollection}.
 */
package io.grape.node.reference;
