/** Short programs that use Grape from Java. */
package io.grape.examples;
