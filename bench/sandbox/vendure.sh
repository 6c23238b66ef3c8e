#!/bin/bash
# A shop creates a product with a stock, and a guest buys it. With COUPON=1, the guest uses a coupon that is valid once.
set -eo pipefail; n=s$RANDOM; B=http://127.0.0.1:42520; jars=$(mktemp -d); trap 'rm -r "$jars"' EXIT
q() {
  jq -n --arg query "$2" '{$query}' | curl -sS --fail-with-body -b "$jars/$1" -c "$jars/$1" --json @- "$B/$1-api" |
    jq -er '[.data | .. | .id? // empty][0] // error(tojson)'
}
named() { echo "translations:[{languageCode:en,name:\"$1 $n\"$2}]"; }
order='{... on Order{id state} ... on ErrorResult{errorCode message}}'
q admin 'mutation{login(username:"admin",password:"trial-trial"){... on CurrentUser{id}}}'
q admin "mutation{createPaymentMethod(input:{code:\"$n\",enabled:true,$(named Card),handler:{code:\"dummy-payment-handler\",arguments:[{name:\"automaticSettle\",value:\"true\"}]}}){id}}"
product=$(q admin "mutation{createProduct(input:{$(named Lamp ",slug:\"$n\",description:\"Brass\"")}){id}}")
variant=$(q admin "mutation{createProductVariants(input:[{productId:$product,sku:\"$n\",price:2000,stockOnHand:3,trackInventory:TRUE,$(named Lamp)}]){id}}")
[ -z "$COUPON" ] || q admin "mutation{createPromotion(input:{enabled:true,couponCode:\"$n\",usageLimit:1,$(named Once),conditions:[],actions:[{code:\"order_percentage_discount\",arguments:[{name:\"discount\",value:\"50\"}]}]}){... on Promotion{id}}}"
q shop "mutation{addItemToOrder(productVariantId:$variant,quantity:1)$order}"
q shop "mutation{setCustomerForOrder(input:{emailAddress:\"$n@example.com\",firstName:\"A\",lastName:\"B\"})$order}"
[ -z "$COUPON" ] || q shop "mutation{applyCouponCode(couponCode:\"$n\")$order}"
q shop "mutation{setOrderShippingMethod(shippingMethodId:[$(q shop '{eligibleShippingMethods{id}}')])$order}"
q shop "mutation{transitionOrderToState(state:\"ArrangingPayment\")$order}"
q shop "mutation{addPaymentToOrder(input:{method:\"$n\",metadata:{}})$order}"
