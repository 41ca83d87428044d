package io.grape.common.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrincipalTest {
    @Test
    void onlyAnAdministratorHasTheTemporaryNameOfACollection() {
        Principal shop = new Principal("shop", Role.ADMIN, List.of("films", "shop-*"));
        assertThat(List.of("_restoring-@films", "_restoring-@shop-1"))
                .allMatch(shop::mayAccess)
                .noneMatch(new Principal("writer", Role.WRITE, shop.collections())::mayAccess);
        assertThat(List.of(
                        "a@films",
                        "_restoring-0a@films",
                        "_restoring-0a-7@films",
                        "_restoring-@films2",
                        "_restoring-@other@films",
                        "_restoring-@_restoring-@films",
                        "_restoring-@"))
                .noneMatch(shop::mayAccess);
    }

    @Test
    void scopeMatchesWholeNamesAndPrefixes() {
        Principal shop = new Principal("shop", Role.READ, List.of("films", "shop-*"));
        assertThat(List.of("films", "shop-", "shop-1")).allMatch(shop::mayAccess);
        assertThat(List.of("films2", "Films", "shop", "a-shop-1", "*", ""))
                .noneMatch(shop::mayAccess)
                .noneMatch(Principal.UNKNOWN::mayAccess)
                .allMatch(Principal.ANONYMOUS::mayAccess);
        assertThat(List.of(shop, Principal.UNKNOWN, Principal.ANONYMOUS))
                .map(Principal::isScoped)
                .containsExactly(true, true, false);
    }

    @Test
    void patternDoesNotIncludeTheTemporaryNamesOfOthers() {
        Principal system = new Principal("system", Role.ADMIN, List.of("_*"));
        assertThat(List.of("_jobs", "_restoring-@_jobs")).allMatch(system::mayAccess);
        assertThat(List.of("_restoring-@films", "_restoring-0123456789abcdef"))
                .noneMatch(system::mayAccess)
                .allMatch(Principal.ANONYMOUS::mayAccess);
    }
}
