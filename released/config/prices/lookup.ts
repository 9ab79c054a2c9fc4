export {
  type Euros,
  maximumPriceAgeDays,
  priceAgeDays,
  priceIn,
  serverPrice,
  serverPriceRow,
} from "../../../config/model/cost/lookup";
