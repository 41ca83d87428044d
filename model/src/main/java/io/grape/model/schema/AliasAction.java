package io.grape.model.schema;

/** A change to an alias, which is a second name for a collection. A list of actions is applied as one step. */
public sealed interface AliasAction {
    /** Points {@code alias} at {@code collection}. An existing alias is switched. */
    static AliasAction create(String alias, String collection) {
        return new Create(alias, collection);
    }
    /** Deletes {@code alias}, which need not exist. */
    static AliasAction delete(String alias) {
        return new Delete(alias);
    }
    /** Renames an existing alias, replacing any alias with the new name. */
    static AliasAction rename(String alias, String newAlias) {
        return new Rename(alias, newAlias);
    }

    /** See {@link AliasAction#create}. */
    record Create(String alias, String collection) implements AliasAction {}

    /** See {@link AliasAction#delete}. */
    record Delete(String alias) implements AliasAction {}
    /** See {@link AliasAction#rename}. */
    record Rename(String alias, String newAlias) implements AliasAction {}
}
