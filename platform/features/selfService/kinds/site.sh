# Serves a bucket as a website with nginx. `siteScript` of bucket.ts has the values.

cat >/tmp/nginx.conf <<'END'
daemon off;
pid /tmp/nginx.pid;
events {}
http {
  access_log off;
  __TEMP_PATHS__
  upstream s3 { server __SERVER_ADDRESS__; }
  server {
    listen __PORT__;
    proxy_http_version 1.1;
    proxy_buffering off;
    proxy_set_header Authorization "";
    proxy_intercept_errors on;
    if ($request_method !~ ^(GET|HEAD)$) { return 405; }
    location ~ \.[^/]*$ {
      rewrite ^(.*)$ /__BUCKET__$1? break;
      proxy_pass http://s3;
    }
    location / {
      rewrite ^(.*?)/?$ /__BUCKET__$1/index.html? break;
      proxy_pass http://s3;
      error_page 403 404 = /index.html;
    }
  }
}
END
exec nginx -e stderr -c /tmp/nginx.conf
