/** The routes of Qdrant's REST API. The codecs in {@code io.grape.model.json} decode and validate their bodies. */
@NullMarked
package io.grape.gateway.rest;

import org.jspecify.annotations.NullMarked;
