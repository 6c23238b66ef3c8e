#!/bin/bash
# A product from catalog to cart: 10 writes, plus login.
set -euo pipefail; n=s$RANDOM$RANDOM; t=
c() { curl -sS -m 60 --fail-with-body ${t:+-H "Authorization: Bearer $t"} -X "$1" "http://127.0.0.1:43120/api/$2" ${3:+--json "$3"} | jq 'if .error or .errors then error(tostring) else .data end'; }
t=$(c POST user/tokens '{"email":"admin@example.test","password":"trial-trial1"}' | jq -er .accessToken)
{
g=$(c POST categories "{\"name\":\"Books $n\",\"url_key\":\"books-$n\",\"status\":1,\"include_in_nav\":0}" | jq -er .uuid)
r=$(c POST products "{\"name\":\"Ebook $n\",\"url_key\":\"ebook-$n\",\"sku\":\"$n\",\"status\":1,\"qty\":50,\"price\":12,\"group_id\":1,\"visibility\":1,\"manage_stock\":1,\"stock_availability\":1,\"no_shipping_required\":true}")
p=$(jq -er .uuid <<<"$r"); id=$(jq -er .product_id <<<"$r")
c POST categories/$g/products "{\"product_id\":\"$p\"}"
c PATCH products/$p '{"price":15}'
c POST graphql "{\"query\":\"{product(id:$id){price{regular{value}}}}\"}" | jq -e '.product.price.regular.value==15'
k=$(c POST carts "{\"items\":[{\"sku\":\"$n\",\"qty\":1}]}" | jq -er .cartId)
c POST cart/$k/items "{\"sku\":\"$n\",\"qty\":2}"
c POST carts/$k/contacts "{\"email\":\"$n@example.test\"}"
i=$(c POST graphql "{\"query\":\"{cart(id:\\\"$k\\\"){items{uuid}}}\"}" | jq -er '.cart.items[0].uuid')
c DELETE cart/$k/items/$i
c PATCH products/$p '{"status":0}'
c DELETE categories/$g
curl -fsS -m 60 http://127.0.0.1:43120/
} >/dev/null; echo ok
