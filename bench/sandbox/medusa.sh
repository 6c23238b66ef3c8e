#!/bin/bash
# A shop sets up a product with a stock, sells it, and refunds a part, in 9 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:45200; J='content-type: application/json'
t=$(curl -sf -H "$J" -d '{"email":"admin@example.invalid","password":"trial-trial"}' $B/auth/user/emailpass | jq -r .token)
a() { curl -sS --fail-with-body -H "authorization: Bearer $t" -H "$J" -X "$1" "$B/admin/$2" ${3:+-d "$3"}; }
s() { curl -sS --fail-with-body -H "x-publishable-api-key: $key" -H "$J" -X "$1" "$B/store/$2" ${3:+-d "$3"}; }
key=$(a GET 'api-keys?type=publishable' | jq -r '.api_keys[0].token')
channel=$(a GET sales-channels | jq -r '.sales_channels[0].id')
place=$(a GET stock-locations | jq -r '.stock_locations[0].id')
region=$(s GET regions | jq -r '.regions[0].id')
item=$(a POST inventory-items "{\"sku\":\"$n\",\"requires_shipping\":false,\"location_levels\":[{\"location_id\":\"$place\",\"stocked_quantity\":3}]}" | jq -r .inventory_item.id)
variant=$(a POST products "{\"title\":\"Lamp $n\",\"status\":\"published\",\"sales_channels\":[{\"id\":\"$channel\"}],\"options\":[{\"title\":\"Size\",\"values\":[\"S\"]}],\"variants\":[{\"title\":\"S\",\"options\":{\"Size\":\"S\"},\"prices\":[{\"currency_code\":\"eur\",\"amount\":200}],\"inventory_items\":[{\"inventory_item_id\":\"$item\",\"required_quantity\":1}]}]}" | jq -r '.product.variants[0].id')
cart=$(s POST carts "{\"region_id\":\"$region\",\"email\":\"ada@example.invalid\"}" | jq -r .cart.id)
s POST carts/$cart/line-items "{\"variant_id\":\"$variant\",\"quantity\":1}" >/dev/null
pay=$(s POST payment-collections "{\"cart_id\":\"$cart\"}" | jq -r .payment_collection.id)
s POST payment-collections/$pay/payment-sessions '{"provider_id":"pp_system_default"}' >/dev/null
order=$(s POST carts/$cart/complete | jq -r .order.id)
payment=$(a GET orders/$order | jq -r '.order.payment_collections[0].payments[0].id')
a POST payments/$payment/capture '{}' >/dev/null
a POST payments/$payment/refund '{"amount":80}' >/dev/null
a GET orders/$order >/dev/null
