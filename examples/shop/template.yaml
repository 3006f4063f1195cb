Transform: AWS::Serverless-2016-10-31
Description: A shop with HTTP routes, an asynchronous step and a schedule.

Parameters:
  Currency:
    Type: String
    Default: EUR

Globals:
  Function:
    Runtime: nodejs22.x
    CodeUri: src
    Timeout: 10
    Environment:
      Variables:
        CURRENCY: !Ref Currency
        BERTH_ALLOW_OTHER_RUNTIME: "true" # the code runs on any version of Node

Resources:
  Products:
    Type: AWS::Serverless::Function
    Properties:
      Handler: shop.products
      Events:
        All:
          Type: HttpApi
          Properties: { Method: GET, Path: /products }
        One:
          Type: HttpApi
          Properties: { Method: GET, Path: "/products/{id}" }

  Orders:
    Type: AWS::Serverless::Function
    Properties:
      Handler: shop.order
      Environment:
        Variables:
          RECEIPT_FUNCTION: !Ref Receipt
      Events:
        Order:
          Type: HttpApi
          Properties: { Method: POST, Path: "/products/{id}/orders" }

  Receipt:
    Type: AWS::Serverless::Function
    Properties:
      FunctionName: !Sub ${AWS::StackName}-receipt
      Handler: shop.receipt
      EventInvokeConfig:
        MaximumRetryAttempts: 1

  Report:
    Type: AWS::Serverless::Function
    Properties:
      Handler: shop.report
      Events:
        Nightly:
          Type: Schedule
          Properties:
            Schedule: cron(0 3 * * ? *)

Outputs:
  ReceiptFunction:
    Value: !Ref Receipt
