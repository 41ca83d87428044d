package io.grape.platform;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that runs for every message or entry and therefore must not allocate, lock or throw in steady state.
 *
 * <p>A test inspects the bytecode of these methods, which requires {@code CLASS} retention, and rejects {@code new},
 * boxing, string concatenation and capturing lambdas.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR})
public @interface HotPath {}
