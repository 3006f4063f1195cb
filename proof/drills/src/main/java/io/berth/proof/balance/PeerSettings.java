package io.berth.proof.balance;

import java.util.List;

/** The configurations of HAProxy and nginx with which benchmarks compare Berth. */
public final class PeerSettings {
    private static final String HAPROXY =
            """
            global
                maxconn 1000
            defaults
                mode http
                http-reuse always
                timeout connect 5s
                timeout queue 60s
                timeout client 60s
                timeout server 60s
            listen function
                bind 127.0.0.1:%d
                balance leastconn
            """;

    /** Configures a single nginx process. Paths are relative to its prefix directory. */
    private static final String NGINX =
            """
            daemon off;
            master_process off;
            pid nginx.pid;
            error_log stderr;
            events { worker_connections 2048; }
            http {
                access_log off;
                client_body_buffer_size 1m;
                proxy_buffers 32 32k;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                scgi_temp_path scgi;
                uwsgi_temp_path uwsgi;
                keepalive_requests 1000000000;
            %s}
            """;

    private static final String NGINX_PROXY =
            """
                upstream servers {
                    server %4$s:%2$d;
                    server %4$s:%3$d;
                    keepalive 128;
                    keepalive_requests 1000000000;
                }
                server {
                    listen 127.0.0.1:%1$d;
                    location / {
                        proxy_pass http://servers;
                        proxy_http_version 1.1;
                        proxy_set_header Connection "";
                    }
                }
            """;

    private static final String NGINX_SERVERS =
            """
                server {
                    listen 127.0.0.1:%d;
                    listen 127.0.0.1:%d;
                    return 200 ok;
                }
            """;

    private PeerSettings() {}

    /** Returns whether a peer that has just been started accepts connections on loopback. */
    public static boolean listens(final int port) {
        return Peers.listens("127.0.0.1", port);
    }

    /**
     * Returns settings that send each server on loopback up to {@code requests} requests at once.
     */
    public static String haproxy(final int port, final List<Integer> servers, final int requests) {
        final StringBuilder text = new StringBuilder(HAPROXY.formatted(port));
        servers.forEach(
                server ->
                        text.append(
                                "    server s%1$d 127.0.0.1:%1$d maxconn %2$d\n"
                                        .formatted(server, requests)));
        return text.toString();
    }

    /** Returns settings for two servers at this address. */
    public static String nginx(final int port, final List<Integer> servers, final String address) {
        return NGINX.formatted(
                NGINX_PROXY.formatted(port, servers.get(0), servers.get(1), address));
    }

    /**
     * Returns settings with which nginx is two servers on loopback. They cost next to nothing, so
     * they cannot hide what a proxy costs.
     */
    public static String emptyServers(final List<Integer> ports) {
        return NGINX.formatted(NGINX_SERVERS.formatted(ports.get(0), ports.get(1)));
    }
}
