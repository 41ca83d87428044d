/** An independent model of the SBE schema, used to verify the generated codecs and documentation. */
package io.grape.codecs.schema;
